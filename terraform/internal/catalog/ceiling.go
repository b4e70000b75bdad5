package catalog

import (
	"context"
	"fmt"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

// planAccount tells the plans of what lies in the account which limits it will have.
func planAccount(_ context.Context, env *engine.Env, step *engine.PlanStep) error {
	keepOneStreamLimit(step)
	id, ok := step.Plan["id"].(string)
	if !ok || step.State == nil || env.Ready() != nil {
		return nil
	}
	body, err := kind.Body([]kind.Attr{limits()}, step.Plan)
	if planned, ok := body["limits"].(api.Object); ok && err == nil {
		env.Note("limits of "+id, planned)
	}
	body, err = kind.Body([]kind.Attr{limits()}, step.Config)
	if configured, ok := body["limits"].(api.Object); ok && err == nil {
		env.Note("configured limits of "+id, configured)
	}
	return nil
}

// freesAccount lets a lower limit of the account wait for the streams and buckets that shrink with it.
func freesAccount(state, _ kind.Values) []string { return []string{textOf(state, "account")} }

// keepOneStreamLimit plans the default `jetstream` limits where the last tier is taken back: an account has one or the other.
func keepOneStreamLimit(step *engine.PlanStep) {
	planned, _ := step.Plan["limits"].(kind.Values)
	if !changes(step, "limits") || planned == nil || planned["tiers"] != nil || planned["jetstream"] != nil {
		return
	}
	defaults := kind.Values{}
	for _, a := range jetStreamLimits() {
		defaults[a.Name] = kind.Unknown
	}
	planned["jetstream"] = defaults
}

// underCeiling refuses a size above the limits that this plan configures for the account. Other limits only warn, because a
// resource that is planned later or an upgrade may raise them.
func underCeiling(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	account, _ := step.Plan["account"].(string)
	if account == "" || env.Ready() != nil || !raises(step) {
		return nil
	}
	configured, _ := env.Noted("configured limits of " + account).(api.Object)
	if err := overLimits(step, account, configured); err != nil {
		return err
	}
	// The apply says what is wrong with the account itself.
	present, _ := limitsOf(ctx, env, account)
	if err := overLimits(step, account, present); err != nil {
		step.Warnings = append(step.Warnings, fmt.Sprintf("The apply fails at %v unless this plan raises the limit: %v.", step.Plan["name"], err))
	}
	return nil
}

func overLimits(step *engine.PlanStep, account string, given api.Object) error {
	group, _ := given["jetstream"].(api.Object)
	if group == nil {
		tiers, _ := given["tiers"].(api.Object)
		replicas, ok := step.Plan["num_replicas"].(int64)
		if !ok {
			replicas = 1
		}
		group, _ = tiers[fmt.Sprintf("R%d", replicas)].(api.Object)
	}
	return overCeiling(step, account, group)
}

// raises tells whether max_bytes is set and is not as it was.
func raises(step *engine.PlanStep) bool {
	const name = "max_bytes"
	a, ok := kind.Find(step.Kind.Attrs, name)
	return ok && known(step.Config, name) && (step.State == nil || !kind.Same(a, step.State[name], step.Plan[name]))
}

func limitsOf(ctx context.Context, env *engine.Env, account string) (api.Object, error) {
	for _, note := range []string{"limits of ", "stored limits of "} {
		if noted, ok := env.Noted(note + account).(api.Object); ok {
			return noted, nil
		}
	}
	path, err := engine.Expand("/v1/accounts/{account}", kind.Values{"account": account})
	if err != nil {
		return nil, err
	}
	object, err := env.Client.Get(ctx, path, nil)
	if err != nil {
		return nil, err
	}
	given, _ := object["limits"].(api.Object)
	env.Note("stored limits of "+account, given)
	return given, nil
}

func overCeiling(step *engine.PlanStep, account string, group api.Object) error {
	place := "storage"
	if step.Plan["storage"] == "memory" {
		place = "memory"
	}
	if bytes, err := quantity.ParseSize(fmt.Sprint(step.Plan["max_bytes"])); err == nil && !mayArchive(step) {
		for field, what := range map[string]string{place + "_bytes": "all its streams together", place + "_max_stream_bytes": "one stream"} {
			if most, ok := ceilingOf(group, field); ok && bytes > most {
				return fmt.Errorf("max_bytes is %v, and account %s allows %d bytes of %s for %s. Lower it, or raise the account's limits", step.Plan["max_bytes"], account, most, place, what)
			}
		}
	}
	return nil
}

// mayArchive tells whether max_bytes may count messages in object storage, which the limits on storage leave out.
func mayArchive(step *engine.PlanStep) bool {
	metadata, _ := step.Plan["metadata"].(map[string]any)
	for _, name := range archiveSettings {
		// A bucket has the settings in its metadata.
		if step.Config[name] != nil || known(step.Plan, name) || metadata["penstock."+name] != nil {
			return true
		}
	}
	return false
}

// ceilingOf gives a limit; none where it is unlimited.
func ceilingOf(group api.Object, field string) (int64, bool) {
	value, present := group[field]
	if !present || value == nil {
		return 0, false
	}
	number, err := quantity.ParseSize(fmt.Sprint(value))
	// No storage at all is a limit of its own; elsewhere 0 is as good as none.
	all := field == "storage_bytes" || field == "memory_bytes"
	return number, err == nil && (number > 0 || (all && number == 0))
}
