package catalog

import (
	"context"
	"fmt"
	"net/http"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const bindingsPath = "/v1/accounts/{account}/streams/{stream}/schema-bindings"

var bindingList = kind.Attr{Name: "bindings", Type: kind.Objects, Mode: kind.Required, Doc: "From 1 to 64 bindings whose filters do not overlap", Attrs: []kind.Attr{
	{Name: "filter", Type: kind.String, Mode: kind.Required, Check: check.Subject, Doc: "The subjects to check, before the stream's transform"},
	{Name: "schema", Type: kind.String, Mode: kind.Required, Doc: "The `name` of a `penstock_schema`"},
	{Name: "version", Type: kind.String, Mode: kind.Follow, Default: "latest", Normalize: folded, Doc: "The version for messages that name no schema id"},
	{Name: "message_type", Type: kind.String, Mode: kind.Optional, Doc: "The full name of a plain Protobuf message; by default the first"},
	{Name: "framing", Type: kind.String, Mode: kind.Follow, Default: "plain", OneOf: []string{"plain", "confluent"}, Doc: "With `confluent`, each payload starts with a schema id"},
	{Name: "mode", Type: kind.String, Mode: kind.Follow, Default: "reject", OneOf: []string{"off", "warn", "reject"}, Doc: "What happens to an invalid message"},
}}

// SchemaBindings are all bindings of one stream.
var SchemaBindings = &engine.Kind{
	Name:       "schema_bindings",
	Doc:        "All bindings of a stream's subjects to schemas. The stream checks each message before it stores it. Destroying the resource ends the checks.",
	Collection: bindingsPath, Item: bindingsPath,
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Unlisted:     true,
	NameAttr:     "stream",
	Identity:     []string{"account", "stream"},
	CreateSchema: "SchemaBindingsInput", PatchSchema: "SchemaBindingsInput", ObjectSchema: "SchemaBindings",
	Example:  "such as acme/prod/orders/ORDERS",
	Validate: validateBindings,
	Plan:     planBindings,
	Fetch:    fetchBindings,
	Related:  []string{"bindings"},
	Create:   createBindings,
	Change: func(ctx context.Context, env *engine.Env, _ *engine.Kind, _, plan kind.Values, _ api.Object, etag string) (*api.Answer, error) {
		return putBindings(ctx, env, plan, etag)
	},
	Remove: func(ctx context.Context, env *engine.Env, state kind.Values, etag string) error {
		_, err := putBindings(ctx, env, with(state, "bindings", []any{}), etag)
		return err
	},
	Attrs: []kind.Attr{
		id("`<account>/<stream>`"),
		account(kind.Replaced, "set of bindings"),
		{Name: "stream", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.StreamName, Doc: "Name of a stream, or the `stream_name` of a KV bucket"},
		bindingList,
		volatile(computed("state", kind.String, "`synced` once the stream enforces these bindings")),
		volatile(computed("reason", kind.String, "Why `state` is not `synced`. A plan shows it as a warning")),
		timeouts(),
	},
}

func validateBindings(config kind.Values) []engine.Fault {
	if bindings, ok := config["bindings"].([]any); ok && len(bindings) == 0 {
		return []engine.Fault{{Attr: "bindings", Text: "Give at least one binding, or remove the resource."}}
	}
	return nil
}

// planBindings warns but plans no change. The server retries failed bindings itself,
// and saving over a conflict would discard schemas that only the stream still has.
func planBindings(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	state := textOf(step.State, "state")
	if state == "" || state == "synced" {
		return nil
	}
	warning := fmt.Sprintf("The bindings of stream %v are in state %q, so it may not enforce them. %s", step.State["stream"], state, textOf(step.State, "reason"))
	if state == "conflict" {
		warning += "\nAn apply that changes or replaces this resource overwrites the stream's schemas."
	}
	step.Warnings = append(step.Warnings, warning)
	return nil
}

// fetchBindings reports an unbound stream as gone; the API answers 200 for it.
func fetchBindings(ctx context.Context, env *engine.Env, state kind.Values) (api.Object, error) {
	path, err := engine.Expand(bindingsPath, state)
	if err != nil {
		return nil, err
	}
	object, err := env.Client.Get(ctx, path, nil)
	if bindings, _ := object["bindings"].([]any); err == nil && len(bindings) == 0 {
		return nil, &api.Problem{Status: http.StatusNotFound, Code: "not_found", Detail: "The stream has no bindings.", Method: http.MethodGet, Path: path}
	}
	return object, err
}

// createBindings does not overwrite different bindings, because no plan has shown them.
func createBindings(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, _ api.Object) (*api.Answer, error) {
	present, err := fetchBindings(ctx, env, plan)
	if err != nil && !api.IsGone(err) {
		return nil, err
	}
	if err == nil && !kind.Same(bindingList, kind.Read(k.Attrs, present, nil)["bindings"], plan["bindings"]) {
		return nil, fmt.Errorf("the stream has other bindings already. To manage them here, import them:\n  terraform import %s.<name> '%v/%v'",
			k.TypeName(), plan["account"], plan["stream"])
	}
	return putBindings(ctx, env, plan, "")
}

func putBindings(ctx context.Context, env *engine.Env, values kind.Values, etag string) (*api.Answer, error) {
	body, err := kind.Body([]kind.Attr{bindingList}, values)
	if err != nil {
		return nil, err
	}
	answer, err := putWhole(ctx, env, &engine.Kind{Item: bindingsPath}, values, body, etag)
	if err == nil && answer.Body["state"] != "synced" {
		answer.Body["warnings"] = []any{"The bindings are saved, but the stream does not enforce them yet. " + api.Text(answer.Body, "reason")}
	}
	return answer, err
}
