// Command uploads is one round of ./penstock chaos objects. It puts objects and pipelines publishes with nats.go's
// defaults, prints "running" once both are under way, reads everything back, and prints a result as JSON.
package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	bucket      = "UPLOADS"
	objectBytes = 1_000_000
	pipelines   = 4
	deadline    = time.Minute
)

var (
	urls    = flag.String("urls", "", "servers, separated by commas; the clients take them in turn")
	round   = flag.Int("round", 0, "number of the round; each overwrites the objects of the one before")
	clients = flag.Int("clients", 60, "connections that put objects")
	puts    = flag.Int("puts", 100, "objects to put")
)

// A put or publish may fail. Only what Violations lists is wrong.
type result struct {
	mu         sync.Mutex
	Confirmed  int            `json:"confirmed"`
	Acked      int            `json:"acked"`
	LongestMs  int64          `json:"longest_ms"`
	PutsEndMs  int64          `json:"puts_end_ms"` // Unix time
	Failures   map[string]int `json:"failures"`
	Violations []string       `json:"violations"`
}

func (r *result) update(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

func (r *result) violation(format string, values ...any) {
	r.update(func() { r.Violations = append(r.Violations, fmt.Sprintf(format, values...)) })
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect(client int) jetstream.JetStream {
	servers := strings.Split(*urls, ",")
	return must(jetstream.New(must(nats.Connect(servers[client%len(servers)]))))
}

func name(object int) string { return fmt.Sprint("object-", object) }

func content(object int) []byte {
	var seed [32]byte
	copy(seed[:], fmt.Sprint(*round, "/", object))
	data := make([]byte, objectBytes)
	must(rand.NewChaCha8(seed).Read(data))
	return data
}

func (r *result) put(store jetstream.ObjectStore, object int) bool {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	began := time.Now()
	_, err := store.PutBytes(ctx, name(object), content(object))
	if ctx.Err() != nil {
		r.violation("the put of %s waited until its deadline and returned %v", name(object), err)
	}
	r.update(func() {
		r.LongestMs = max(r.LongestMs, time.Since(began).Milliseconds())
		if err == nil {
			r.Confirmed++
		} else {
			r.Failures["put: "+err.Error()]++
		}
	})
	return err == nil
}

func (r *result) checkObject(store jetstream.ObjectStore, object int) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	if data, err := store.GetBytes(ctx, name(object)); err != nil {
		r.violation("confirmed %s cannot be read: %v", name(object), err)
	} else if !bytes.Equal(data, content(object)) {
		r.violation("confirmed %s has other content", name(object))
	}
}

// pipeline publishes numbered messages without waiting, until stop is closed.
func pipeline(js jetstream.JetStream, subject string, stop <-chan struct{}) []jetstream.PubAckFuture {
	var sent []jetstream.PubAckFuture
	for tick := time.Tick(10 * time.Millisecond); ; {
		select {
		case <-stop:
			return sent
		case <-tick:
			payload := binary.BigEndian.AppendUint64(make([]byte, 1024), uint64(len(sent)))
			if ack, err := js.PublishAsync(subject, payload); err == nil {
				sent = append(sent, ack)
			}
		}
	}
}

// checkPipeline expects an answer to each publish, and the stored ones in their order.
func (r *result) checkPipeline(js jetstream.JetStream, subject string, sent []jetstream.PubAckFuture) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	unread := map[uint64]uint64{}
	for number, future := range sent {
		select {
		case ack := <-future.Ok():
			unread[ack.Sequence] = uint64(number)
			r.update(func() { r.Acked++ })
		case err := <-future.Err():
			r.update(func() { r.Failures["publish: "+err.Error()]++ })
		case <-ctx.Done():
			r.violation("publish %d to %s has no answer", number, subject)
			return
		}
	}
	config := jetstream.OrderedConsumerConfig{FilterSubjects: []string{subject}}
	messages := must(must(js.OrderedConsumer(ctx, "OBJ_"+bucket, config)).Messages())
	defer messages.Stop()
	for next := uint64(0); len(unread) > 0; {
		message, err := messages.Next(jetstream.NextContext(ctx))
		if err != nil {
			r.violation("%d acknowledged messages of %s cannot be read: %v", len(unread), subject, err)
			return
		}
		sequence := must(message.Metadata()).Sequence.Stream
		number := binary.BigEndian.Uint64(message.Data()[1024:])
		if acked, ok := unread[sequence]; number < next || (ok && acked != number) {
			r.violation("%s holds publish %d out of order, at sequence %d", subject, number, sequence)
		}
		next = number + 1
		delete(unread, sequence)
	}
}

func main() {
	flag.Parse()
	r := &result{Failures: map[string]int{}, Violations: []string{}}
	stores := make([]jetstream.ObjectStore, *clients)
	for client := range stores {
		stores[client] = must(connect(client).ObjectStore(context.Background(), bucket))
	}

	var publishers, putters sync.WaitGroup
	stop := make(chan struct{})
	for client := range pipelines {
		js, subject := connect(client), fmt.Sprintf("pipeline.%d.%d", *round, client)
		publishers.Go(func() { r.checkPipeline(js, subject, pipeline(js, subject, stop)) })
	}
	confirmed := make([]bool, *puts)
	var taken atomic.Int64
	running := sync.OnceFunc(func() { fmt.Println("running") })
	for _, store := range stores {
		putters.Go(func() {
			for object := int(taken.Add(1)) - 1; object < *puts; object = int(taken.Add(1)) - 1 {
				confirmed[object] = r.put(store, object)
				running()
			}
		})
	}
	putters.Wait()
	r.update(func() { r.PutsEndMs = time.Now().UnixMilli() })
	close(stop)
	publishers.Wait()

	for object, ok := range confirmed {
		if ok {
			r.checkObject(stores[object%len(stores)], object)
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		log.Fatal(err)
	}
}
