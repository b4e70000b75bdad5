package catalog

import (
	"maps"
	"reflect"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestGeneratedValuesChangeNothingAfterAnImport(t *testing.T) {
	entry := kind.Values{"value": `{"b": 9007199254740993, "a": "<"}`, "revision": int64(1)}
	const encoded = `{"a":"\u003c","b":9007199254740993}`
	queue := kind.Values{"queue_max_bytes": "256MiB", defaultSize: true}
	for name, each := range map[string]struct {
		kind            *engine.Kind
		state, config   kind.Values
		imported, empty bool
	}{
		"reformatted JSON":        {KvEntry, entry, kind.Values{"value": encoded}, true, true},
		"JSON of a written key":   {KvEntry, entry, kind.Values{"value": encoded}, false, false},
		"another number":          {KvEntry, entry, kind.Values{"value": `{"a":"\u003c","b":9007199254740992}`}, true, false},
		"another setting":         {KvEntry, entry, kind.Values{"value": encoded, "purge": true}, true, false},
		"text after the JSON":     {KvEntry, kind.Values{"value": "{} x"}, kind.Values{"value": "{}"}, true, false},
		"the default size":        {MqttSettings, queue, kind.Values{"queue_max_bytes": "256MiB"}, true, true},
		"size of a written queue": {MqttSettings, queue, kind.Values{"queue_max_bytes": "256MiB"}, false, false},
		"another size":            {MqttSettings, queue, kind.Values{"queue_max_bytes": "64MiB"}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			plan := maps.Clone(each.state)
			maps.Copy(plan, each.config)
			kind.MarkVolatile(each.kind.Attrs, each.state, plan)
			step := &engine.PlanStep{Kind: each.kind, Config: each.config, State: each.state, Plan: plan, Imported: each.imported}
			if err := each.kind.Plan(t.Context(), nil, step); err != nil {
				t.Fatal(err)
			}
			if reflect.DeepEqual(step.Plan, each.state) != each.empty {
				t.Errorf("planned %v from %v", step.Plan, each.state)
			}
		})
	}
}
