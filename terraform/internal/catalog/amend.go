package catalog

import (
	"context"
	"fmt"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// amendStorage completes the patch of a stream or bucket.
func amendStorage(ctx context.Context, env *engine.Env, config, state kind.Values, patch api.Object) error {
	// Only an explicit 1 is exempt from the project's min_replicas, so every update repeats it.
	if config["num_replicas"] == int64(1) {
		patch["num_replicas"] = int64(1)
	}
	if err := amendManaged(ctx, env, config, state, patch); err != nil {
		return err
	}
	if !handsBack(patch, "deletion_protection") {
		return nil
	}
	account, err := read(ctx, env, "/v1/accounts/{account}", state)
	if err != nil {
		return noDefault("deletion_protection", err)
	}
	return amendAccount(ctx, env, config, kind.Values{"project": api.Text(account, "project_id")}, patch)
}

// amendAccount replaces a null deletion_protection, which the API refuses, by the default of the project.
func amendAccount(ctx context.Context, env *engine.Env, _, state kind.Values, patch api.Object) error {
	if !handsBack(patch, "deletion_protection") {
		return nil
	}
	project, err := read(ctx, env, "/v1/projects/{project}", state)
	if err != nil {
		return noDefault("deletion_protection", err)
	}
	patch["deletion_protection"] = api.Text(project, "environment") == "production"
	return nil
}

// amendProject replaces a null min_replicas, which the API ignores, by the default.
func amendProject(_ context.Context, _ *engine.Env, _, state kind.Values, patch api.Object) error {
	if handsBack(patch, "min_replicas") {
		patch["min_replicas"] = int64(1)
		if zones, _ := state["max_replicas"].(int64); zones >= 3 {
			patch["min_replicas"] = int64(3)
		}
	}
	return nil
}

// amendImport replaces a null subject by the subject of the share.
func amendImport(ctx context.Context, env *engine.Env, _, state kind.Values, patch api.Object) error {
	if !handsBack(patch, "subject") {
		return nil
	}
	offer, err := read(ctx, env, "/v1/accounts/{account}/offers/{share}", state)
	if err != nil {
		return noDefault("subject", err)
	}
	patch["subject"] = api.Text(offer, "subject")
	return nil
}

func handsBack(patch api.Object, field string) bool {
	value, present := patch[field]
	return present && value == nil
}

func noDefault(name string, cause error) error {
	return fmt.Errorf("`%s` is no longer in the configuration, and its default could not be read. Write the value that you want: %w", name, cause)
}

func read(ctx context.Context, env *engine.Env, template string, values kind.Values) (api.Object, error) {
	path, err := engine.Expand(template, values)
	if err != nil {
		return nil, err
	}
	return env.Client.Get(ctx, path, nil)
}
