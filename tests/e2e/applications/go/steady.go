package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// steady publishes until its connection is closed for good. For each acknowledgement it prints how often it has reconnected.
func steady(nc *nats.Conn) {
	js := must(jetstream.New(nc))
	for !nc.IsClosed() {
		if _, err := js.Publish(context.Background(), "orders", nil); err != nil {
			fmt.Fprintln(os.Stderr, err)
		} else {
			fmt.Println(nc.Stats().Reconnects)
		}
		time.Sleep(50 * time.Millisecond)
	}
}
