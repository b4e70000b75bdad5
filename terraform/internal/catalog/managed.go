package catalog

import (
	"context"
	"maps"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const managedFields = "managed_fields"

func managed() kind.Attr {
	return kind.Attr{Name: managedFields, Type: kind.Set, Unset: kind.Kept,
		Doc: "Fields that keep their values when an application declares it again. Without this line, each field that Terraform, the console or " +
			"the advisor sets is added, and one that a deleted line resets is released. With it, only the listed fields are managed; `[]` releases all"}
}

// planManaged leaves an unconfigured list to the server, which adds the fields that an update sets.
func planManaged(step *engine.PlanStep) {
	updates := slices.ContainsFunc(step.Kind.Attrs, func(a kind.Attr) bool { return !a.Local && changes(step, a.Name) })
	if updates && step.Config[managedFields] == nil {
		open(step, managedFields)
	}
}

// amendManaged repeats a configured list in every update, so that the server adds nothing to it. Without one, it releases the
// fields whose lines were deleted.
func amendManaged(_ context.Context, _ *engine.Env, config, state kind.Values, patch api.Object) error {
	if list := config[managedFields]; list != nil {
		if !kind.HasUnknown(list) {
			patch[managedFields] = list
		}
		return nil
	}
	stored, ok := state[managedFields].([]any)
	fields := slices.Sorted(maps.Keys(patch))
	if !ok || !slices.ContainsFunc(fields, func(name string) bool { return config[name] == nil }) {
		return nil
	}
	list := append([]any{}, stored...)
	for _, name := range fields {
		list = slices.DeleteFunc(list, func(other any) bool { return other == name })
		if config[name] != nil && name != "pause_until" && name != "deletion_protection" {
			list = append(list, name)
		}
	}
	patch[managedFields] = list
	return nil
}
