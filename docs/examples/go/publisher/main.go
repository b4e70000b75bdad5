// Publisher stores each line of its standard input as a task, once, and retries if it must.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Retries must end within the stream's duplicate window, which is two minutes by default.
const maxRetryTime = time.Minute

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
	js, err := jetstream.New(connection, jetstream.WithDefaultTimeout(2*time.Second))
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		ack, err := publish(js, lines.Text())
		if err != nil {
			return err
		}
		fmt.Printf("stored %s at sequence %d\n", lines.Text(), ack.Sequence)
	}
	return lines.Err()
}

func publish(js jetstream.JetStream, task string) (*jetstream.PubAck, error) {
	deadline := time.Now().Add(maxRetryTime)
	for {
		// Every attempt has the same id, so the stream drops repeats.
		ack, err := js.Publish(context.Background(), "tasks.new", []byte(task), jetstream.WithMsgID("task-"+task))
		var refusal *jetstream.APIError
		if err == nil || errors.As(err, &refusal) && isFinal(refusal.Code) || time.Now().After(deadline) {
			return ack, err
		}
		log.Printf("retrying %s: %v", task, err)
		time.Sleep(500 * time.Millisecond)
	}
}

func isFinal(status int) bool {
	return status < 500 && status != 429
}
