package main

import (
	"context"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var settings = jetstream.KeyValueConfig{Bucket: "settings"}

func buckets(ctx context.Context, js jetstream.JetStream) {
	must(js.CreateKeyValue(ctx, settings))
	kv := must(js.CreateOrUpdateKeyValue(ctx, settings))
	read("put and get", func(i int) []byte {
		must(kv.PutString(ctx, letters[i], letters[i]))
		return must(kv.Get(ctx, letters[i])).Value()
	})
	report("keys", must(kv.Keys(ctx))...)
	watcher := must(kv.WatchAll(ctx))
	read("watch", func(int) []byte { return (<-watcher.Updates()).Value() })

	files := must(js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: "files"}))
	read("objects", func(i int) []byte {
		must(files.PutString(ctx, "file", letters[i]))
		return must(files.GetBytes(ctx, "file"))
	})
}

// putThenGet counts the gets that miss the put before them.
func putThenGet(nc *nats.Conn) {
	ctx := context.Background()
	kv := must(must(jetstream.New(nc)).CreateKeyValue(ctx, settings))
	missed := 0
	for round := range 1000 {
		revision := must(kv.PutString(ctx, "round", strconv.Itoa(round)))
		if must(kv.Get(ctx, "round")).Revision() != revision {
			missed++
		}
	}
	report("missed", strconv.Itoa(missed))
}

// declareSettings declares a bucket in each way, adds a revision after each, and reports the history.
func declareSettings(nc *nats.Conn) {
	ctx, js := context.Background(), must(jetstream.New(nc))
	kv := must(js.CreateKeyValue(ctx, settings))
	must(kv.PutString(ctx, "key", "a"))
	must(js.CreateOrUpdateKeyValue(ctx, settings))
	must(kv.PutString(ctx, "key", "b"))
	must(must(nc.JetStream()).CreateKeyValue(&nats.KeyValueConfig{Bucket: settings.Bucket}))
	must(kv.PutString(ctx, "key", "c"))

	var history []string
	for _, entry := range must(kv.History(ctx, "key")) {
		history = append(history, string(entry.Value()))
	}
	report("history", history...)
}
