package catalog

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const (
	registry   = " /v1/accounts/a/schema-registry"
	schemaBody = ` {"schema":"new","schemaType":"JSON"}`
	lookUp     = "POST" + registry + "/subjects/s" + schemaBody
	getLatest  = "GET" + registry + "/subjects/s/versions/latest"
	getConfig  = "GET" + registry + "/config/s"
)

func schemaWith(more kind.Values) kind.Values {
	values := kind.Values{"account": "a", "name": "s", "type": "JSON", "schema": "new"}
	maps.Copy(values, more)
	return values
}

func TestSchemaSettingsAreWrittenBeforeTheText(t *testing.T) {
	full, both := kind.Values{"compatibility": "FULL"}, kind.Values{"compatibility": "FULL", "compatibility_policy": "LENIENT"}
	put := exchange{"PUT" + registry + `/config/s {"compatibility":"FULL"}`, `{}`}
	reset := exchange{"DELETE" + registry + "/config/s", "not_found"}
	for name, each := range map[string]struct {
		state, plan kind.Values
		first       []exchange
	}{
		"unchanged":   {full, full, nil},
		"added":       {nil, full, []exchange{put}},
		"one removed": {both, full, []exchange{reset, put}},
		"all removed": {both, nil, []exchange{reset}},
	} {
		t.Run(name, func(t *testing.T) {
			env := scripted(t, append(each.first, exchange{getConfig, `{"compatibilityLevel":"FULL"}`},
				exchange{"POST" + registry + "/subjects/s/versions" + schemaBody, `{"id":7}`})...)
			answer, err := Schema.Change(t.Context(), env, Schema, schemaWith(each.state), schemaWith(each.plan), nil, "")
			if err != nil {
				t.Fatal(err)
			}
			wantJSON(t, answer.Body, `{"id":7,"settings":{"compatibilityLevel":"FULL"}}`)
		})
	}
}

func TestRefreshKeepsTheSchemasOwnVersionAndAnImportTakesTheLatest(t *testing.T) {
	latest := exchange{getLatest, `{"version":3,"schema":"latest","references":[]}`}
	config := exchange{getConfig, `{"compatibilityLevel":"FULL","compatibilityPolicy":"STRICT"}`}
	for name, each := range map[string]struct {
		state  kind.Values
		script []exchange
		want   string
	}{
		"older":    {kind.Values{"compatibility": "NONE"}, []exchange{latest, {lookUp, `{"version":2,"schema":"normalised"}`}, config}, `[2,"new","FULL",null,1]`},
		"latest":   {nil, []exchange{latest, {lookUp, `{"version":3}`}, {getConfig, "not_found"}}, `[3,"new",null,null,0]`},
		"deleted":  {nil, []exchange{latest, {lookUp, "not_found"}, config}, `[3,"latest",null,null,0]`},
		"imported": {kind.Values{"schema": nil}, []exchange{latest, config}, `[3,"latest","FULL","STRICT",0]`},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Schema.Fetch(t.Context(), scripted(t, each.script...), schemaWith(each.state))
			if err != nil || got["references"] != nil {
				t.Fatal(got, err)
			}
			wantJSON(t, []any{got["version"], got["schema"], got["compatibility"], got["compatibility_policy"], len(Schema.Warn(got))}, each.want)
		})
	}
}

func TestPlanTriesANewTextUnderTheSettingsThatTheApplyLeaves(t *testing.T) {
	env := scripted(t, exchange{lookUp, "not_found"}, exchange{"GET" + registry + "/config", `{"compatibilityLevel":"BACKWARD"}`},
		exchange{"POST" + registry + "/compatibility/subjects/s/versions?compatibility=BACKWARD&compatibilityPolicy=LENIENT" + schemaBody,
			`{"is_compatible":false,"messages":["id was removed"]}`})
	plan := schemaWith(kind.Values{"compatibility_policy": "LENIENT"})
	step := &engine.PlanStep{Kind: Schema, State: schemaWith(kind.Values{"schema": "old", "compatibility": "NONE"}), Config: maps.Clone(plan), Plan: plan}
	if err := Schema.Plan(t.Context(), env, step); err == nil || !strings.Contains(err.Error(), "id was removed") {
		t.Errorf("got %v", err)
	}
}

func TestPlanWarnsOfATextThatIsAnEarlierVersion(t *testing.T) {
	env := scripted(t, exchange{lookUp, `{"version":2}`}, exchange{getLatest, `{"version":3}`})
	step := &engine.PlanStep{Kind: Schema, State: schemaWith(kind.Values{"schema": "old"}), Config: schemaWith(nil), Plan: schemaWith(nil)}
	err := Schema.Plan(t.Context(), env, step)
	if err != nil || !kind.IsUnknown(step.Plan["version"]) || !strings.Contains(fmt.Sprint(step.Warnings), `is version 2, but bindings to "latest" enforce version 3`) {
		t.Errorf("%v, plan %v, warnings %v", err, step.Plan, step.Warnings)
	}
}

func TestDestroyDeletesASchemaSoftly(t *testing.T) {
	if err := Schema.Remove(t.Context(), scripted(t, exchange{"DELETE" + registry + "/subjects/s", `{}`}), schemaWith(nil), ""); err != nil {
		t.Error(err)
	}
}

func TestBindingsOverwriteNoOthersAndAreDestroyedByAnEmptyList(t *testing.T) {
	const address = " /v1/accounts/a/streams/S/schema-bindings"
	const own = `{"bindings":[{"filter":"x","framing":"plain","mode":"warn","schema":"s","version":"latest"}]}`
	env := scripted(t,
		exchange{"GET" + address, `{"bindings":[]}`}, exchange{"PUT" + address + " " + own, `{"state":"pending"}`},
		exchange{"GET" + address, own}, exchange{"PUT" + address + " " + own, `{"state":"synced"}`},
		exchange{"GET" + address, strings.Replace(own, "warn", "reject", 1)},
		exchange{"PUT" + address + ` "v2" {"bindings":[]}`, `{}`})
	plan := kind.Values{"account": "a", "stream": "S",
		"bindings": []any{kind.Values{"filter": "x", "schema": "s", "version": "latest", "framing": "plain", "mode": "warn"}}}
	for _, warns := range []bool{true, false} {
		if answer, err := SchemaBindings.Create(t.Context(), env, SchemaBindings, plan, nil); err != nil || (answer.Body["warnings"] != nil) != warns {
			t.Errorf("%v, %v", answer, err)
		}
	}
	if _, err := SchemaBindings.Create(t.Context(), env, SchemaBindings, plan, nil); !strings.Contains(fmt.Sprint(err), "'a/S'") {
		t.Errorf("other bindings give %v", err)
	}
	if err := SchemaBindings.Remove(t.Context(), env, plan, `"v2"`); err != nil {
		t.Error(err)
	}
}
