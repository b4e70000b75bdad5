package catalog

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const registryPath = "/v1/accounts/{account}/schema-registry"

// schemaContent are the attributes that make up a version.
var schemaContent = []kind.Attr{
	{Name: "type", Field: "schemaType", Type: kind.String, Mode: kind.Required, OneOf: []string{"AVRO", "PROTOBUF", "JSON"}, Doc: "The format"},
	{Name: "schema", Type: kind.String, Mode: kind.Required, Doc: "The text, usually from `file(…)`"},
	{Name: "references", Type: kind.Objects, Mode: kind.Optional, Doc: "Registered versions that the text refers to", Attrs: []kind.Attr{
		{Name: "name", Type: kind.String, Mode: kind.Required, Doc: "The Avro type, Protobuf import or JSON `$ref`"},
		{Name: "schema", Field: "subject", Type: kind.String, Mode: kind.Required, Doc: "The `name` of another `penstock_schema`"},
		{Name: "version", Type: kind.Int, Mode: kind.Required, Min: 1, Max: 1<<31 - 1, Doc: "Its `version`"},
	}},
}

// schemaSettings maps attributes to the fields in which the registry takes and returns them.
var schemaSettings = []struct{ attr, written, read string }{
	{"compatibility", "compatibility", "compatibilityLevel"},
	{"compatibility_policy", "compatibilityPolicy", "compatibilityPolicy"},
}

// Schema is a name in the account's registry, at the version that has the configured text.
var Schema = &engine.Kind{
	Name: "schema",
	Doc: "A schema name in the account's registry. A changed text becomes a new version, and an incompatible one is a plan error. " +
		"Every plan warns while the configured text is not the latest version. Destroying it soft-deletes every version of the name; stored messages stay readable by their ids.",
	Collection:   registryPath + "/subjects/{name}/versions",
	Item:         registryPath + "/subjects/{name}",
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Unlisted:     true,
	Identity:     []string{"account", "name"},
	CreateSchema: "RegistrySchemaInput", ObjectSchema: "RegistryVersion",
	Example: "such as acme/prod/orders/orders-value; write / in a name as %2F",
	Plan:    planSchema,
	Fetch:   fetchSchema,
	Warn:    warnOfSchema,
	Hidden:  engine.Hidden{What: "Its `compatibility` or `compatibility_policy`", Field: "settings"},
	Create: func(ctx context.Context, env *engine.Env, _ *engine.Kind, plan kind.Values, _ api.Object) (*api.Answer, error) {
		return registerSchema(ctx, env, nil, plan)
	},
	Change: func(ctx context.Context, env *engine.Env, _ *engine.Kind, state, plan kind.Values, _ api.Object, _ string) (*api.Answer, error) {
		return registerSchema(ctx, env, state, plan)
	},
	Remove: func(ctx context.Context, env *engine.Env, state kind.Values, _ string) error {
		_, err := callRegistry(ctx, env, state, api.Call{Method: http.MethodDelete, Path: "/subjects/{name}", DiscardAnswer: true})
		return err
	},
	Attrs: append([]kind.Attr{
		id("`<account>/<name>`"),
		account(kind.Refused, "schema"),
		{Name: "name", Field: "subject", Type: kind.String, Mode: kind.Required, Change: kind.Refused, Check: check.SchemaName, Normalize: strings.TrimSpace,
			Doc:    "The schema name, which Confluent's tools call a subject",
			Remedy: "Add another schema, move the bindings to it, then remove this one."},
		{Name: "compatibility", Type: kind.String, Mode: kind.Optional, Doc: "The level that new versions must meet; by default the account's",
			OneOf: []string{"NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"}},
		{Name: "compatibility_policy", Type: kind.String, Mode: kind.Optional, OneOf: []string{"STRICT", "LENIENT"},
			Doc: "For JSON Schema, `LENIENT` assumes that writers send only declared properties; by default the account's"},
		{Name: "schema_id", Field: "id", Type: kind.Int, Mode: kind.Computed, Doc: "The id by which messages name this text"},
		computed("version", kind.Int, "The version that has this text"),
		timeouts(),
	}, schemaContent...),
}

// callRegistry sends a call whose path is a template below the registry. A POST carries the content of values.
func callRegistry(ctx context.Context, env *engine.Env, values kind.Values, call api.Call) (api.Object, error) {
	var err error
	if call.Path, err = engine.Expand(registryPath+call.Path, values); err != nil {
		return nil, err
	}
	if call.Method == http.MethodPost {
		call.Key = engine.RandomKey()
		if call.Body, err = kind.Body(schemaContent, values); err != nil {
			return nil, err
		}
	}
	answer, err := env.Client.Do(ctx, call)
	if err != nil {
		return nil, err
	}
	return answer.Body, nil
}

// lookUpSchema finds the version with the content of values. It keeps their spelling, since the registry returns normalised text.
func lookUpSchema(ctx context.Context, env *engine.Env, values kind.Values) (api.Object, error) {
	found, err := callRegistry(ctx, env, values, api.Call{Method: http.MethodPost, Path: "/subjects/{name}"})
	if err != nil {
		return nil, err
	}
	content, err := kind.Body(schemaContent, values)
	found["schema"], found["references"] = content["schema"], content["references"]
	return found, err
}

func latestSchema(ctx context.Context, env *engine.Env, values kind.Values) (api.Object, error) {
	return callRegistry(ctx, env, values, api.Call{Method: http.MethodGet, Path: "/subjects/{name}/versions/latest"})
}

// fetchSchema reads the state's version. After an import, or when that version was deleted, it reads the latest.
func fetchSchema(ctx context.Context, env *engine.Env, state kind.Values) (api.Object, error) {
	found, err := latestSchema(ctx, env, state)
	if err != nil {
		return nil, err
	}
	if references, _ := found["references"].([]any); len(references) == 0 {
		delete(found, "references")
	}
	imported := state["schema"] == nil
	if !imported {
		if own, err := lookUpSchema(ctx, env, state); err == nil {
			found = with(own, "latest", found["version"])
		} else if !api.IsGone(err) {
			return nil, err
		}
	}
	settings, err := settingsOf(ctx, env, state)
	if err != nil {
		return nil, err
	}
	for _, setting := range schemaSettings {
		if imported || state[setting.attr] != nil {
			found[setting.attr] = settings[setting.read]
		}
	}
	found["settings"] = settings
	return found, nil
}

// settingsOf returns nil for a name without settings of its own.
func settingsOf(ctx context.Context, env *engine.Env, values kind.Values) (api.Object, error) {
	settings, err := callRegistry(ctx, env, values, api.Call{Method: http.MethodGet, Path: "/config/{name}"})
	if api.IsGone(err) {
		return nil, nil
	}
	return settings, err
}

func warnOfSchema(object api.Object) []string {
	if latest := object["latest"]; latest != nil && latest != object["version"] {
		return []string{notLatest(object["version"], latest)}
	}
	return nil
}

func notLatest(own, latest any) string {
	return fmt.Sprintf("The text in `schema` is version %v, but bindings to \"latest\" enforce version %v. The registry never adds a text twice. "+
		"To enforce this one, delete the later versions or set each binding's version to %[1]v.", own, latest)
}

func planSchema(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	if step.State != nil && !slices.ContainsFunc(schemaContent, func(a kind.Attr) bool { return changes(step, a.Name) }) {
		return nil
	}
	open(step, "schema_id", "version")
	if env.Ready() != nil || kind.HasUnknown(step.Config) {
		if step.State != nil {
			step.Warnings = append(step.Warnings, "Part of this schema is not known yet, so its compatibility is checked during the apply.")
		}
		return nil
	}
	if own, err := lookUpSchema(ctx, env, step.Plan); err == nil {
		latest, err := latestSchema(ctx, env, step.Plan)
		if err == nil && latest["version"] != own["version"] {
			step.Warnings = append(step.Warnings, notLatest(own["version"], latest["version"]))
		}
		return err
	}
	err := checkCompatibility(ctx, env, step.State, step.Plan)
	if api.IsGone(err) {
		// The same apply may create what is missing.
		return nil
	}
	if step.Kind.IsConflict(err) {
		step.Warnings = append(step.Warnings, "The apply fails here unless this plan also registers what is missing. Compatibility is checked then.\n"+err.Error())
		return nil
	}
	return err
}

// checkCompatibility tries the planned text under the settings that the apply will leave.
func checkCompatibility(ctx context.Context, env *engine.Env, state, plan kind.Values) error {
	query := url.Values{}
	for _, setting := range schemaSettings {
		if plan[setting.attr] != nil {
			query.Set(setting.written, textOf(plan, setting.attr))
		} else if state[setting.attr] != nil {
			defaults, err := callRegistry(ctx, env, plan, api.Call{Method: http.MethodGet, Path: "/config"})
			if err != nil {
				return err
			}
			query.Set(setting.written, api.Text(defaults, setting.read))
		}
	}
	result, err := callRegistry(ctx, env, plan, api.Call{Method: http.MethodPost, Path: "/compatibility/subjects/{name}/versions", Query: query})
	if err != nil || result["is_compatible"] == true {
		return err
	}
	var reasons strings.Builder
	messages, _ := result["messages"].([]any)
	for _, message := range messages {
		fmt.Fprintf(&reasons, "\n  %v", message)
	}
	return fmt.Errorf("the new text of %q is incompatible:%s", plan["name"], reasons.String())
}

// registerSchema writes the settings first, because they decide whether the text is accepted.
func registerSchema(ctx context.Context, env *engine.Env, state, plan kind.Values) (*api.Answer, error) {
	settings, changed, removed := api.Object{}, false, false
	for _, setting := range schemaSettings {
		changed = changed || state[setting.attr] != plan[setting.attr]
		if plan[setting.attr] != nil {
			settings[setting.written] = plan[setting.attr]
		} else if state[setting.attr] != nil {
			removed = true
		}
	}
	if removed {
		if _, err := callRegistry(ctx, env, plan, api.Call{Method: http.MethodDelete, Path: "/config/{name}"}); err != nil && !api.IsGone(err) {
			return nil, err
		}
	}
	if changed && len(settings) > 0 {
		if _, err := callRegistry(ctx, env, plan, api.Call{Method: http.MethodPut, Path: "/config/{name}", Body: settings}); err != nil {
			return nil, err
		}
	}
	stored, err := settingsOf(ctx, env, plan)
	if err != nil {
		return nil, err
	}
	version, err := callRegistry(ctx, env, plan, api.Call{Method: http.MethodPost, Path: "/subjects/{name}/versions"})
	return &api.Answer{Body: with(version, "settings", stored)}, err
}
