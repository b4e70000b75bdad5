package catalog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestPlanFromBeforeAFailoverNeitherReplacesNorPromotes(t *testing.T) {
	mirror := kind.Values{"mirror": kind.Values{"name": "A"}, "allow_destructive_replace": true}
	plain, described := kind.Values{}, kind.Values{"description": "new"}
	promoted := api.Object{"former_names": []any{"A"}}
	for want, each := range map[string]struct {
		stream      api.Object
		state, plan kind.Values
	}{
		"never replaced":          {promoted, plain, mirror},
		"<nil> []":                {promoted, plain, described},
		"would promote it":        {api.Object{"failover": api.Object{}}, mirror, plain},
		"does not reach the live": {api.Object{"superseded_by": api.Object{"stream": "B"}}, plain, described},
	} {
		step := &engine.PlanStep{Kind: Stream, State: each.state, Plan: each.plan}
		err := checkFailover(each.stream, step)
		if got := fmt.Sprint(err, step.Warnings); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
