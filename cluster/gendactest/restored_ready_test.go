package gendactest

import (
	"context"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

func TestAProcessOpensItsStoreOnceARestoreIsResumed(t *testing.T) {
	inYard(t, 1, byProbes, release{isQuiet: true}, func(y *yard) {
		control := y.member("front").core.Control()
		pause, err := control.Ask(context.Background(), model.Wish{What: model.Pause, By: store.Restorer})
		y.store.Refuse()
		y.startWorker("w4", false)
		y.pass(callTime)
		y.want(err == nil && y.isReady("w4"), "w4 has asked the store: %v", err)
		err = control.Withdraw(context.Background(), pause.ID, "test")
		y.pass(callTime)
		y.want(err == nil && !y.isReady("w4"), "w4 is ready without its store: %v", err)
		y.wantAlarm(model.AlarmStoreUnopened)
		y.store.Heal()
		y.pass(callTime)
		y.want(y.isReady("w4"), "w4 is not ready")
	})
}
