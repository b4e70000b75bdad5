package main

import (
	"context"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// jetStreamAPI uses the package jetstream.
func jetStreamAPI(nc *nats.Conn) {
	ctx, js := context.Background(), must(jetstream.New(nc))
	for _, config := range []jetstream.StreamConfig{
		{Name: "orders"},
		{Name: "jobs", Retention: jetstream.WorkQueuePolicy},
		{Name: "events", Retention: jetstream.InterestPolicy, Replicas: 1},
	} {
		must(js.CreateStream(ctx, config))
		check(must(js.CreateOrUpdateStream(ctx, config)).Purge(ctx))
	}
	events := must(must(js.OrderedConsumer(ctx, "events", jetstream.OrderedConsumerConfig{})).Messages())
	defer events.Stop()
	for _, letter := range letters {
		must(js.Publish(ctx, "orders", []byte(letter)))
		must(js.Publish(ctx, "events", []byte(letter)))
		must(js.PublishAsync("jobs", []byte(letter)))
	}
	<-js.PublishAsyncComplete()
	read("ordered, on interest", func(int) []byte { return must(events.Next()).Data() })
	consumers(ctx, js)
	buckets(ctx, js)
}

func consumers(ctx context.Context, js jetstream.JetStream) {
	declare := func(stream, durable string) jetstream.Consumer {
		return must(js.CreateOrUpdateConsumer(ctx, stream, jetstream.ConsumerConfig{Durable: durable}))
	}
	acknowledge := func(way string, next func() jetstream.Msg) {
		read(way, func(int) []byte {
			message := next()
			check(message.DoubleAck(ctx))
			return message.Data()
		})
	}
	drain := func(way string, messages <-chan jetstream.Msg) {
		acknowledge(way, func() jetstream.Msg { return <-messages })
	}
	jobs := declare("jobs", "next")
	acknowledge("Next", func() jetstream.Msg { return must(jobs.Next()) })
	drain("Fetch", must(declare("orders", "fetch").Fetch(len(letters))).Messages())
	drain("FetchBytes", must(declare("orders", "").FetchBytes(1<<20)).Messages())
	drain("FetchNoWait", must(declare("orders", "").FetchNoWait(100)).Messages())

	iterator := must(declare("orders", "messages").Messages())
	defer iterator.Stop()
	acknowledge("Messages", func() jetstream.Msg { return must(iterator.Next()) })

	inbox := make(chan jetstream.Msg)
	send := func(m jetstream.Msg) { inbox <- m }
	defer must(declare("orders", "consume").Consume(send)).Stop()
	drain("Consume", inbox)

	push := jetstream.ConsumerConfig{Durable: "push", DeliverSubject: "deliver.orders"}
	defer must(must(js.CreateOrUpdatePushConsumer(ctx, "orders", push)).Consume(send)).Stop()
	drain("push", inbox)
}
