package catalog

import (
	"context"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const managedFields = "managed_fields"

func managed() kind.Attr {
	return kind.Attr{Name: managedFields, Type: kind.Set, Unset: kind.Kept,
		Doc: "Fields that keep their values when an application declares it again. Without this line, each field that Terraform, the console or " +
			"the advisor sets is added. With it, only the listed fields are managed; `[]` releases all"}
}

// planManaged leaves an unconfigured list to the server, which adds the fields that an update sets.
func planManaged(step *engine.PlanStep) {
	updates := slices.ContainsFunc(step.Kind.Attrs, func(a kind.Attr) bool { return !a.Local && changes(step, a.Name) })
	if updates && step.Config[managedFields] == nil && !step.Kind.MadeAnew(step.State, step.Plan) {
		open(step, managedFields)
	}
}

// amendManaged repeats a configured list in every update, so that the server adds nothing to it.
func amendManaged(_ context.Context, _ *engine.Env, config, _ kind.Values, patch api.Object) error {
	if list := config[managedFields]; list != nil && !kind.HasUnknown(list) {
		patch[managedFields] = list
	}
	return nil
}
