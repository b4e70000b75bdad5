package main

import "github.com/nats-io/nats.go"

// contextAPI uses core messaging and the older JetStreamContext.
func contextAPI(nc *nats.Conn) {
	must(nc.QueueSubscribe("echo", "echoes", func(m *nats.Msg) { check(m.Respond(m.Data)) }))
	read("Request", func(i int) []byte { return must(nc.Request("echo", []byte(letters[i]), wait)).Data })

	js := must(nc.JetStream())
	for _, config := range []nats.StreamConfig{
		{Name: "orders"},
		{Name: "jobs", Retention: nats.WorkQueuePolicy},
		{Name: "events", Retention: nats.InterestPolicy, Replicas: 1},
	} {
		must(js.AddStream(&config))
		must(js.UpdateStream(&config))
		check(js.PurgeStream(config.Name))
	}
	events := must(js.SubscribeSync("events", nats.OrderedConsumer()))
	for _, letter := range letters {
		must(js.Publish("orders", []byte(letter)))
		must(js.Publish("events", []byte(letter)))
		must(js.PublishAsync("jobs", []byte(letter)))
	}
	<-js.PublishAsyncComplete()
	read("ordered, on interest", func(int) []byte { return must(events.NextMsg(wait)).Data })
	contextConsumers(js)
	contextBuckets(js)
}

func contextConsumers(js nats.JetStreamContext) {
	acknowledge := func(way string, next func() *nats.Msg) {
		read(way, func(int) []byte {
			message := next()
			check(message.AckSync())
			return message.Data
		})
	}
	sub := must(js.PullSubscribe("jobs", "pull"))
	acknowledge("PullSubscribe, Fetch", func() *nats.Msg { return must(sub.Fetch(1))[0] })
	batch := must(must(js.PullSubscribe("orders", "")).FetchBatch(len(letters)))
	acknowledge("PullSubscribe, FetchBatch", func() *nats.Msg { return <-batch.Messages() })

	nextMsg := func() *nats.Msg { return must(sub.NextMsg(wait)) }
	sub = must(js.SubscribeSync("orders"))
	acknowledge("SubscribeSync", nextMsg)
	sub = must(js.QueueSubscribeSync("orders", "sync"))
	acknowledge("QueueSubscribeSync", nextMsg)

	inbox := make(chan *nats.Msg, len(letters))
	send := func(m *nats.Msg) { inbox <- m }
	receive := func() *nats.Msg { return <-inbox }
	must(js.Subscribe("orders", send, nats.ManualAck()))
	acknowledge("Subscribe", receive)
	must(js.QueueSubscribe("orders", "callback", send, nats.ManualAck()))
	acknowledge("QueueSubscribe", receive)
	must(js.ChanSubscribe("orders", inbox))
	acknowledge("ChanSubscribe", receive)
	must(js.ChanQueueSubscribe("orders", "channel", inbox))
	acknowledge("ChanQueueSubscribe", receive)
}

func contextBuckets(js nats.JetStreamContext) {
	kv := must(js.CreateKeyValue(&nats.KeyValueConfig{Bucket: "settings"}))
	read("put and get", func(i int) []byte {
		must(kv.PutString(letters[i], letters[i]))
		return must(kv.Get(letters[i])).Value()
	})
	report("keys", must(kv.Keys())...)
	watcher := must(kv.WatchAll())
	read("watch", func(int) []byte { return (<-watcher.Updates()).Value() })

	files := must(js.CreateObjectStore(&nats.ObjectStoreConfig{Bucket: "files"}))
	read("objects", func(i int) []byte {
		must(files.PutString("file", letters[i]))
		return must(files.GetBytes("file"))
	})
}
