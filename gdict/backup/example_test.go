package backup_test

import (
	"bytes"
	"context"
	"fmt"
	"log"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// A dictionary is exported, and imported again under a prefix.
func Example() {
	member, stop, err := gdicttest.Run() // a program takes its dictionary from Node.Dict or Node.OpenDict
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = stop() }()
	ctx, dict := context.Background(), member.Dict()
	if _, err := dict.Store(ctx, "price/tea", []byte("3")); err != nil {
		log.Fatal(err)
	}
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		log.Fatal(err)
	}
	var file bytes.Buffer
	if _, err := backup.Export(&file, view, nil); err != nil {
		log.Fatal(err)
	}
	imported, err := backup.Import(ctx, dict, bytes.NewReader(file.Bytes()), backup.Options{Under: "old/"})
	entry, _ := dict.Find("old/price/tea")
	fmt.Println(imported.Stored, string(entry.Value), err)
	// Output: 1 3 <nil>
}
