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
			step := &engine.PlanStep{Kind: Stream, Config: plan, Plan: plan}
			// The account is not part of the plan so far, so its limits only warn.
			if err := underCeiling(t.Context(), env, step); err != nil || (len(step.Warnings) == 0) != fits {
				t.Errorf("%v: %v, %v", plan, err, step.Warnings)
			}
		}
	}
}
