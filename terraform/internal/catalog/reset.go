package catalog

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Attributes that say where a consumer starts.
var starts = []string{"deliver_policy", "opt_start_seq", "opt_start_time"}

func startsAt(k *engine.Kind, state, plan kind.Values) string {
	for _, name := range starts {
		if a, ok := kind.Find(k.Attrs, name); ok && !kind.Same(a, state[name], plan[name]) {
			return "It begins where deliver_policy says."
		}
	}
	return "It gets the messages that were not acknowledged."
}

// amendConsumer keeps the fixed fields out of managed_fields, where the API refuses them.
func amendConsumer(ctx context.Context, env *engine.Env, config, state kind.Values, patch api.Object) error {
	err := amendManaged(ctx, env, config, state, patch)
	if list, ok := patch[managedFields].([]any); ok && config[managedFields] == nil {
		patch[managedFields] = slices.DeleteFunc(list, func(name any) bool {
			a, _ := kind.Find(consumerFields, fmt.Sprint(name))
			return a.Change == kind.Refused
		})
	}
	return err
}

// changeConsumer changes in place, or has the service replace the consumer in one step.
func changeConsumer(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	if len(patch) == 0 {
		return k.Load(ctx, env, state)
	}
	var query url.Values
	if k.MadeAnew(state, plan) {
		query = url.Values{"replace": {"true"}}
	}
	return k.PatchWith(ctx, env, state, patch, etag, query)
}
