// Applications on nats.go. The argument names the one to run.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// wait is for the calls that have no default timeout.
const wait = 30 * time.Second

var letters = []string{"a", "b", "c"}

func main() {
	programs := map[string]func(*nats.Conn){
		"context":          contextAPI,
		"jetstream":        jetStreamAPI,
		"put-then-get":     putThenGet,
		"declare-settings": declareSettings,
	}
	url := os.Getenv("NATS_URL")
	if len(os.Args) != 2 || programs[os.Args[1]] == nil || url == "" {
		fmt.Fprintln(os.Stderr, "set NATS_URL and name one program")
		os.Exit(2)
	}
	var options []nats.Option
	if file := os.Getenv("NATS_CREDS"); file != "" {
		options = append(options, nats.UserCredentials(file))
	}
	nc := must(nats.Connect(url, options...))
	defer nc.Close()
	programs[os.Args[1]](nc)
	check(nc.Flush())
	check(nc.LastError())
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func report(way string, values ...string) {
	fmt.Printf("%s: %s\n", way, strings.Join(values, " "))
}

// read reports one value for each letter.
func read(way string, next func(i int) []byte) {
	var values []string
	for i := range letters {
		values = append(values, string(next(i)))
	}
	report(way, values...)
}
