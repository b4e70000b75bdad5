// Worker declares its consumer, prints each delivery and answers it after a pause. It sends no progress acks.
//
// Arguments: URL CREDS CONSUMER MILLISECONDS ack|nak
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	js := must(jetstream.New(must(nats.Connect(os.Args[1], nats.UserCredentials(os.Args[2])))))
	config := jetstream.ConsumerConfig{Durable: os.Args[3], FilterSubject: "jobs." + os.Args[3]}
	must(js.CreateConsumer(context.Background(), "JOBS", config))
	must(js.UpdateConsumer(context.Background(), "JOBS", config))
	consumer := must(js.CreateOrUpdateConsumer(context.Background(), "JOBS", config))
	consuming := must(consumer.Consume(work))
	fmt.Println("ready")
	<-consuming.Closed()
}

func work(message jetstream.Msg) {
	fmt.Println("delivery", must(message.Metadata()).NumDelivered)
	time.Sleep(must(time.ParseDuration(os.Args[4] + "ms")))
	answer := message.Ack
	if os.Args[5] == "nak" {
		answer = message.Nak
	}
	if err := answer(); err != nil {
		log.Fatal(err)
	}
}
