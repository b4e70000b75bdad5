package main

import (
	"context"
	"fmt"
	"os"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// idle prints what a consumer, an ordered consumer and a bucket's watcher receive, until each has the last letter.
func idle(nc *nats.Conn) {
	ctx, js := context.Background(), must(jetstream.New(nc))
	finished := make(chan struct{})
	receive := func(way string, data []byte) {
		report(way, string(data))
		if string(data) == letters[len(letters)-1] {
			finished <- struct{}{}
		}
	}
	errors := func(way string) jetstream.ConsumeErrHandler {
		return func(_ jetstream.ConsumeContext, err error) { fmt.Fprintf(os.Stderr, "%s: %v\n", way, err) }
	}

	durable := must(js.CreateConsumer(ctx, "orders", jetstream.ConsumerConfig{Durable: "go"}))
	defer must(durable.Consume(func(m jetstream.Msg) {
		check(m.DoubleAck(ctx))
		receive("consume", m.Data())
	}, errors("consume"))).Stop()
	ordered := must(js.OrderedConsumer(ctx, "orders", jetstream.OrderedConsumerConfig{}))
	defer must(ordered.Consume(func(m jetstream.Msg) { receive("ordered", m.Data()) }, errors("ordered"))).Stop()
	watcher := must(must(js.KeyValue(ctx, "settings")).WatchAll(ctx))
	go func() {
		for entry := range watcher.Updates() {
			if entry != nil {
				receive("watch", entry.Value())
			}
		}
	}()
	for range 3 {
		<-finished
	}
}
