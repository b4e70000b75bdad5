// An ordinary application that knows nothing of regions but their addresses. It prints a line for each event. CREDS may be empty.
// It stores a message every INTERVAL_MS, by default 100.
//
//	failover URLS CREDS jobs STREAM     publishes jobs and works them off
//	failover URLS CREDS watch BUCKET    puts keys and watches them
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const retry = 500 * time.Millisecond

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx, name := context.Background(), os.Args[4]
	options := []nats.Option{nats.DontRandomize(), nats.PingInterval(3 * time.Second)}
	if os.Args[2] != "" {
		options = append(options, nats.UserCredentials(os.Args[2]))
	}
	conn := must(nats.Connect(os.Args[1], options...))
	js := must(jetstream.New(conn))
	switch os.Args[3] {
	case "jobs":
		subject := name + ".go"
		consumer := must(js.CreateOrUpdateConsumer(ctx, name, jetstream.ConsumerConfig{Durable: "go", FilterSubject: subject}))
		must(consumer.Consume(func(job jetstream.Msg) {
			id := strings.TrimSpace(string(job.Data()))
			fmt.Println("got", id)
			go confirm(job, id)
		}))
		produce(func(id string) (uint64, error) {
			ack, err := js.Publish(ctx, subject, []byte(id), jetstream.WithMsgID(id), jetstream.WithExpectStream(name))
			if err != nil {
				return 0, err
			}
			return ack.Sequence, nil
		})
	case "watch":
		bucket := must(js.KeyValue(ctx, name))
		watcher := must(bucket.WatchAll(ctx))
		go produce(func(id string) (uint64, error) { return bucket.PutString(ctx, id, id) })
		for entry := range watcher.Updates() {
			if entry != nil {
				fmt.Println("got", entry.Key())
			}
		}
		log.Fatal("the watcher ended")
	}
}

// confirm acknowledges a job. If that fails, the job comes again.
func confirm(job jetstream.Msg, id string) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if job.DoubleAck(ctx) == nil {
		fmt.Println("done", id)
	}
}

// produce stores numbered messages, and repeats each until it is acknowledged.
func produce(store func(id string) (uint64, error)) {
	interval := must(time.ParseDuration(cmp.Or(os.Getenv("INTERVAL_MS"), "100") + "ms"))
	for n := 1; ; {
		id := fmt.Sprint("go-", n)
		if seq, err := store(id); err == nil {
			fmt.Println("stored", id, seq)
			n++
			time.Sleep(interval)
		} else {
			log.Print(err)
			time.Sleep(min(interval, retry))
		}
	}
}
