// Neighbour logs in and sends itself messages at every node until it is stopped, and prints each wait in milliseconds.
// Arguments: a credentials file, then the nodes' URLs.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

func main() {
	running, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	var probes sync.WaitGroup
	repeat := func(name string, gap time.Duration, probe func()) {
		probes.Go(func() {
			for running.Err() == nil {
				began := time.Now()
				probe()
				fmt.Printf("%s %.2f\n", name, time.Since(began).Seconds()*1000)
				time.Sleep(gap)
			}
		})
	}
	for _, url := range os.Args[2:] {
		connect := func() *nats.Conn {
			connection, err := nats.Connect(url, nats.UserCredentials(os.Args[1]), nats.NoReconnect(), nats.Timeout(time.Minute))
			check(err)
			return connection
		}
		connection := connect()
		inbox, err := connection.SubscribeSync(nats.NewInbox())
		check(err)
		repeat("login", 100*time.Millisecond, func() { connect().Close() })
		repeat("round trip", 10*time.Millisecond, func() {
			check(connection.Publish(inbox.Subject, nil))
			_, err := inbox.NextMsg(time.Minute)
			check(err)
		})
	}
	fmt.Println("ready")
	// A wait that is under way at the stop counts too.
	probes.Wait()
}

func check(err error) {
	if err != nil {
		log.Fatal("failed: ", err)
	}
}
