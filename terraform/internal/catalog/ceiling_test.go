package catalog

import (
	"fmt"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestMaxBytesIsHeldAgainstTheTierAndStorageOfItsStream(t *testing.T) {
	env := scripted(t, exchange{"GET /v1/accounts/a", `{"limits":{"tiers":{"R1":{"storage_bytes":"900","memory_bytes":"0"},
		"R3":{"storage_bytes":"-1","storage_max_stream_bytes":"300","memory_bytes":"50","memory_max_stream_bytes":"0"}}}}`})
	for _, each := range []struct {
		replicas any
		storage  string
		most     int
	}{{nil, "file", 900}, {int64(1), "memory", 0}, {int64(3), "file", 300}, {int64(3), "memory", 50}} {
		for bytes, fits := range map[int]bool{each.most: true, each.most + 1: false} {
			plan := kind.Values{"account": "a", "num_replicas": each.replicas, "storage": each.storage, "max_bytes": fmt.Sprint(bytes)}
			if err := underCeiling(t.Context(), env, &engine.PlanStep{Kind: Stream, Config: plan, Plan: plan}); (err == nil) != fits {
				t.Errorf("%v: %v", plan, err)
			}
		}
	}
}
