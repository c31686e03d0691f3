package entity_test

import (
	"testing"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestTheDictionaryIsAStore(t *testing.T) {
	storetest.Test(t, func(t *testing.T) entity.Store { return entity.NewDictStores(gdicttest.Start(t).Dict()) })
}
