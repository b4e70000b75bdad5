package catalog

import (
	"context"
	"fmt"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
)

// warnOfDeleted says what the apply does about a deleted stream or bucket that keeps the name of a planned one. An error would also
// stop a destroy and the action that restores it.
func warnOfDeleted(ctx context.Context, env *engine.Env, step *engine.PlanStep) {
	if step.State != nil || env.Ready() != nil || !known(step.Plan, "account") || !known(step.Plan, "name") {
		return
	}
	_, err := read(ctx, env, step.Kind.Item, step.Plan)
	switch {
	case !api.IsInTrash(err):
	case step.Plan["replace_deleted"] == true:
		step.Warnings = append(step.Warnings, fmt.Sprintf(
			"%q was deleted and can still be restored. With replace_deleted = true, the apply deletes it for good.", step.Plan["name"]))
	default:
		step.Warnings = append(step.Warnings, "The apply will fail here. "+step.Kind.NameInTrash(err, step.Plan))
	}
}
