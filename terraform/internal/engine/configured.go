package engine

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// The key of the private state that lists the attributes which the last applied configuration set. Terraform shows a provider only
// the current configuration, so this list is what tells a deleted line from one that was never written.
const configuredKey = "configured"

func (r *Resource) noteConfigured(ctx context.Context, config kind.Values, data privateWriter) diag.Diagnostics {
	return note(ctx, data, configuredKey, strings.Join(kind.Configured(r.kind.Attrs, config), " "))
}

func neverApplied(ctx context.Context, data private) bool {
	content, _ := data.GetKey(ctx, configuredKey)
	return len(content) == 0
}

// takeBack plans the return to their defaults of the settings whose lines were deleted.
func (r *Resource) takeBack(ctx context.Context, config, plan kind.Values, data private, diagnostics *diag.Diagnostics) kind.Values {
	removal := kind.Removal{
		Before:    strings.Fields(noted(ctx, data, configuredKey)),
		NewObject: allowsReplacement(plan) || plan["on_immutable_change"] == "reset",
	}
	plan = removal.Plan(r.kind.Attrs, config, plan)
	for _, text := range removal.Warnings {
		diagnostics.AddWarning(fmt.Sprintf("Note on %s %q", r.kind.TypeName(), nameOf(plan)), text)
	}
	return plan
}

func nameOf(values kind.Values) string {
	if name, ok := values["name"].(string); ok {
		return name
	}
	id, _ := values["id"].(string)
	return id
}

// patch is the merge patch of an update, for a plan that went through kind.Cleared.
func (k *Kind) patch(ctx context.Context, env *Env, config, state, plan kind.Values) (api.Object, error) {
	patch, err := kind.Patch(k.Attrs, state, plan)
	if err != nil || (len(patch) == 0 && state[k.AmendOn] == plan[k.AmendOn]) || k.Amend == nil {
		return patch, err
	}
	return patch, k.Amend(ctx, env, config, state, patch)
}
