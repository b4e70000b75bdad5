// Worker processes tasks until it is stopped, and acknowledges each one after its work is done.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	connection, err := nats.Connect(os.Getenv("NATS_URL"), nats.UserCredentials(os.Getenv("NATS_CREDS")), nats.MaxReconnects(-1))
	if err != nil {
		return err
	}
	defer connection.Close()
	js, err := jetstream.New(connection)
	if err != nil {
		return err
	}
	consumer, err := js.Consumer(context.Background(), "TASKS", "workers")
	if err != nil {
		return err
	}
	// The ack wait also runs for buffered messages, so the buffer is small.
	consuming, err := consumer.Consume(func(message jetstream.Msg) {
		if err := handle(message); err != nil {
			log.Printf("could not acknowledge %s: %v", message.Data(), err)
		}
	}, jetstream.PullMaxMessages(10), jetstream.PullExpiry(5*time.Second), jetstream.PullHeartbeat(2*time.Second))
	if err != nil {
		return err
	}
	<-consuming.Closed()
	return nil
}

func handle(message jetstream.Msg) error {
	task := string(message.Data())
	number, err := strconv.Atoi(task)
	if err != nil {
		log.Printf("invalid %s: %v", task, err)
		return message.Term()
	}
	if err := work(number); err != nil {
		log.Printf("failed %s: %v", task, err)
		return message.NakWithDelay(time.Second)
	}
	return message.Ack()
}

// work must be safe to repeat: a task whose acknowledgement is lost is delivered again.
func work(number int) error {
	_, err := fmt.Println("processed", number)
	return err
}
