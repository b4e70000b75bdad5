package catalog

import (
	"context"
	"errors"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Project holds accounts.
var Project = &engine.Kind{
	Name:         "project",
	Doc:          "A project: accounts that belong together, such as those of one environment of a product.",
	Collection:   "/v1/orgs/{organization}/projects",
	Item:         "/v1/projects/{id}",
	Parent:       Organization,
	ParentAttr:   "organization",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "ProjectCreate", PatchSchema: "ProjectPatch", ObjectSchema: "Project",
	DryRun:  true,
	Example: "such as acme/prod",
	Plan:    planProject,
	Amend:   amendProject,
	Dependents: []engine.Content{
		{Title: "Service accounts", Path: "/v1/orgs/{organization}/service-accounts", Field: "name", Only: parentAt("project_id")},
		{Title: "Role assignments", Path: "/v1/orgs/{organization}/role-assignments", Field: "id", Only: parentAt("project_id")},
	},
	Attrs: append([]kind.Attr{
		id("`proj_…`"),
		slug("Name, unique in the organisation"),
		organization(),
		description(),
		unset(oneOf("environment", "What the project is for. In a production project accounts, streams and buckets are protected from deletion unless said otherwise", "development", "production"), "development"),
		unset(protection("the project"), false),
		{Name: "min_replicas", Type: kind.Int, Mode: kind.Follow, Unset: kind.ByServer, Min: 1, Max: 5,
			Doc: "Fewest replicas of a new stream or bucket; at most `max_replicas`. The broker raises a lower number from a NATS client. An explicit `num_replicas = 1` is still allowed. The server's default is 3 where it has three zones, otherwise 1"},
		{Name: "max_replicas", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Most replicas that a stream can have: the number of zones"},
		{Name: "account_count", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Accounts in it"},
		{Name: "default_replicas", Type: kind.Int, Mode: kind.Computed, Volatile: true, Doc: "Replicas of a new stream or bucket in it that names no number: `min_replicas`, and at least 3 in production where there are three zones"},
		timeouts(),
	}, stamps()...),
}

func planProject(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	down := step.State != nil && step.State["environment"] == "production" && step.Plan["environment"] == "development"
	if down && step.State["deletion_protection"] == true {
		return errors.New("a production project becomes a development project only without deletion_protection: set deletion_protection = false and apply first")
	}
	return nil
}
