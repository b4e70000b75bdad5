package acceptance

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// The tests of this file need no stack. See docs/internals/release-fixtures.md.

func released(t *testing.T, release, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", "..", "tests", "releases", release, name))
	if err == nil && strings.HasSuffix(name, ".gz") {
		var unzipped *gzip.Reader
		if unzipped, err = gzip.NewReader(bytes.NewReader(content)); err == nil {
			content, err = io.ReadAll(unzipped)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// recordedAPI repeats the answers of the released API. ReleasedStackTest checks that the present API still gives them.
func recordedAPI(t *testing.T, release string) *httptest.Server {
	t.Helper()
	answers := map[string]json.RawMessage{}
	for line := range bytes.Lines(released(t, release, "api.jsonl")) {
		var recorded struct {
			Path   string          `json:"path"`
			Body   string          `json:"body"`
			Answer json.RawMessage `json:"answer"`
		}
		if err := json.Unmarshal(line, &recorded); err != nil {
			t.Fatal(err)
		}
		method := http.MethodGet
		if recorded.Body != "" {
			// The schema registry looks a text up with a POST.
			method = http.MethodPost
		}
		answers[method+" "+strings.ReplaceAll(recorded.Path, "%2A", "*")] = recorded.Answer
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, ok := answers[r.Method+" "+strings.ReplaceAll(r.URL.EscapedPath(), "%2A", "*")]
		if !ok {
			// Released providers did not check a device's password or a mirror's status. The plan needs them only for warnings.
			if !strings.HasSuffix(r.URL.Path, "/issuances") && !strings.HasSuffix(r.URL.Path, "/status") {
				t.Errorf("%s %s is not recorded", r.Method, r.URL)
			}
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(answer)
	}))
	t.Cleanup(server.Close)
	return server
}

func TestReleasedStateAndSchema(t *testing.T) {
	for _, release := range []string{"096f7c5", "8a3009f", "f0606c88", "f74a985a", "3b18ff09", "306e877b", "46cede61"} {
		t.Run(release, func(t *testing.T) { checkStateAndSchema(t, release) })
	}
}

func checkStateAndSchema(t *testing.T, release string) {
	f := workIn(t, "")
	must(t, os.WriteFile(filepath.Join(f.path, "main.tf"), released(t, release, "main.tf"), 0o600))
	must(t, os.WriteFile(f.stateFile(), released(t, release, "terraform.tfstate.gz"), 0o600))
	f.env = append(f.env, "PENSTOCK_ENDPOINT="+recordedAPI(t, release).URL, "PENSTOCK_TOKEN=pst_sat_recorded", "PENSTOCK_ORG=", "PENSTOCK_PROJECT=")
	// This test keeps the TLS between Terraform and the provider that users have.
	f.env = append(f.env, "TF_DISABLE_PLUGIN_TLS=")
	f.mustHaveNoChanges()

	var old map[string]any
	must(t, json.Unmarshal(released(t, release, "provider-schema.json.gz"), &old))
	var shown struct {
		Providers map[string]map[string]any `json:"provider_schemas"`
	}
	out := f.mustRun("providers", "schema", "-json")
	must(t, json.NewDecoder(strings.NewReader(out[strings.Index(out, `{"format_version"`):])).Decode(&shown))
	if strings.HasPrefix(f.mustRun("version"), "Terraform v1.11.") {
		// This version does not ask the provider for them.
		for _, section := range []string{"action_schemas", "list_resource_schemas", "resource_identity_schemas"} {
			delete(old, section)
		}
	}
	for _, found := range schemaBreaks("", old, shown.Providers["registry.terraform.io/penstock/penstock"]) {
		t.Error(found)
	}
}

// schemaBreaks lists what the present schema lacks of the old one, has otherwise, or newly requires.
func schemaBreaks(at string, old, now any) []string {
	oldObject, isObject := old.(map[string]any)
	newObject, stillObject := now.(map[string]any)
	oldList, isList := old.([]any)
	newList, _ := now.([]any)
	var breaks []string
	switch {
	case isObject && stillObject:
		for name, value := range oldObject {
			// A description is prose; an attribute of that name is an object.
			if _, prose := value.(string); prose && name == "description" {
				continue
			}
			// An argument may stop being required.
			if name != "required" || newObject["optional"] != true {
				breaks = append(breaks, schemaBreaks(at+"/"+name, value, newObject[name])...)
			}
		}
		for name, value := range newObject {
			added, _ := value.(map[string]any)
			demands := (name == "required" && value == true) || added["required"] == true || added["required_for_import"] == true
			if oldObject[name] == nil && demands {
				breaks = append(breaks, at+"/"+name+" is newly required")
			}
		}
	case isList && len(oldList) == len(newList):
		for i := range oldList {
			breaks = append(breaks, schemaBreaks(fmt.Sprintf("%s/%d", at, i), oldList[i], newList[i])...)
		}
	case !reflect.DeepEqual(old, now):
		breaks = append(breaks, fmt.Sprintf("%s was %v and is %v", at, old, now))
	}
	slices.Sort(breaks)
	return breaks
}

func TestSchemaBreaksAreFound(t *testing.T) {
	const old = `{"a": {"type": "string", "optional": true}, "b": {"type": "bool", "required": true}}`
	for now, want := range map[string]int{
		`{"a": {"type": "string", "optional": true}, "b": {"type": "bool", "optional": true}, "c": {"optional": true}}`: 0,
		`{"a": {"type": "string", "optional": true}, "b": {"type": "bool", "required": true}, "c": {"required": true}}`: 1,
		`{"a": {"type": "number", "optional": true}, "b": {"type": "bool", "required": true}}`:                          1,
		`{"a": {"type": "string", "required": true}, "b": {"type": "bool", "required": true}}`:                          2,
		`{"b": {"type": "bool", "required": true}}`:                                                                     1,
	} {
		var before, after any
		must(t, json.Unmarshal([]byte(old), &before))
		must(t, json.Unmarshal([]byte(now), &after))
		if got := schemaBreaks("", before, after); len(got) != want {
			t.Errorf("%s: %v, want %d breaks", now, got, want)
		}
	}
}
