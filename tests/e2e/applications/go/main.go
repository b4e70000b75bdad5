// Applications on nats.go. The argument names the one to run.
package main

import (
	"cmp"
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
		"drain-queue":      drainQueue,
		"drain-jobs":       drainJobs,
		"idle":             idle,
		"steady":           steady,
	}
	if len(os.Args) != 2 || programs[os.Args[1]] == nil || os.Getenv("NATS_URL") == "" {
		fmt.Fprintln(os.Stderr, "set NATS_URL and name one program")
		os.Exit(2)
	}
	nc := connect("NATS_URL")
	defer nc.Close()
	programs[os.Args[1]](nc)
	check(nc.Flush())
	check(nc.LastError())
}

// connect uses the URL in the variable, or else NATS_URL.
func connect(variable string) *nats.Conn {
	var options []nats.Option
	if file := os.Getenv("NATS_CREDS"); file != "" {
		options = append(options, nats.UserCredentials(file))
	}
	if file := os.Getenv("NATS_TOKEN_FILE"); file != "" {
		options = append(options, nats.TokenHandler(func() string { return string(must(os.ReadFile(file))) }))
	}
	return must(nats.Connect(cmp.Or(os.Getenv(variable), os.Getenv("NATS_URL")), options...))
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
