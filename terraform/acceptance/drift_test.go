package acceptance

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// The script's first lines describe its format.
const driftScript = "testdata/drift.txt"

// scenario is one object of the script with its edits.
type scenario struct {
	kind, label, body string
	edits             []edit
}

type edit struct{ field, rest string }

var (
	element     = regexp.MustCompile(`\.(0|R1)\b`)
	placeholder = regexp.MustCompile(`\{[a-z_]+\}`)
)

func scenarios(t *testing.T) []scenario {
	content, err := os.ReadFile(driftScript)
	must(t, err)
	var all []scenario
	for line := range strings.Lines(string(content)) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case first == "" || first == "#":
		case line[0] == ' ':
			last := &all[len(all)-1]
			last.edits = append(last.edits, edit{first, rest})
		default:
			name, label, _ := strings.Cut(first, ":")
			all = append(all, scenario{kind: name, label: label, body: rest})
		}
	}
	return all
}

func document(t *testing.T) *contract.Document {
	doc, err := contract.Load()
	must(t, err)
	return doc
}

// writable lists the fields that the API document lets a client write to an existing object.
func writable(t *testing.T, k *engine.Kind) []string {
	switch doc := document(t); {
	case k == catalog.Schema:
		return append(doc.Leaves(k.CreateSchema), doc.Leaves("RegistryConfigUpdate")...)
	case k.PatchSchema != "":
		return doc.Leaves(k.PatchSchema)
	case doc.Has(http.MethodPatch, k.Item) || doc.Has(http.MethodPut, k.Item):
		t.Errorf("%s can be changed, but has no PatchSchema", k.Name)
	}
	return nil
}

// This test needs no stack.
func TestDriftScriptCoversEveryWritableField(t *testing.T) {
	edits, calls := map[string][]edit{}, ""
	for _, each := range scenarios(t) {
		edits[each.kind] = append(edits[each.kind], each.edits...)
		calls += placeholder.ReplaceAllString(fmt.Sprint(each.edits), "*")
	}
	for _, k := range catalog.All() {
		if _, ok := edits[k.Name]; !ok {
			t.Errorf("%s has no %s", driftScript, k.Name)
		}
		for _, field := range writable(t, k) {
			if !slices.ContainsFunc(edits[k.Name], func(e edit) bool {
				return element.ReplaceAllString(e.field, ".*") == field || (e.excepted() && strings.HasPrefix(field, e.field+"."))
			}) {
				t.Errorf("%s does not change %s of a %s", driftScript, field, k.Name)
			}
		}
	}
	for _, path := range document(t).Paths(http.MethodPost) {
		personal := strings.HasPrefix(path, "/v1/me/")
		if strings.HasSuffix(path, "/rotate") && !personal && !strings.Contains(calls, placeholder.ReplaceAllString(path, "*")) {
			t.Errorf("%s does not call %s", driftScript, path)
		}
	}
}

func (e edit) excepted() bool { return strings.HasPrefix(e.rest, "EXCEPT ") }

// Not parallel: it changes what the organisation has only once.
func TestAccEveryOutsideChangeShowsInThePlan(t *testing.T) {
	w := newWorld(t)
	for _, each := range scenarios(t) {
		t.Run(each.kind, func(sub *testing.T) {
			d := w.create(sub, t, each)
			w.checkSettled(d, "the import")
			for _, e := range each.edits {
				if !e.excepted() && (w.replicated || !strings.HasSuffix(e.field, "_replicas") || e.rest == "1") {
					w.checkEdit(d, e)
				}
			}
			// A superseded credential stays in the plan until it is rotated.
			if len(each.edits) > 0 && d.state != nil && d.state["password"] == nil && d.state["superseded"] != true {
				d.refresh()
				w.checkSettled(d, "the edits")
			}
		})
	}
}

// world runs the script against the API.
type world struct {
	client     *api.Client
	values     map[string]string
	replicated bool
	provider   direct
}

func newWorld(t *testing.T) *world {
	client, suffix := stack(t)
	organization := os.Getenv("PENSTOCK_ORG")
	owner, err := client.Find(t.Context(), "/v1/orgs/"+organization+"/members", "role", "owner")
	must(t, err)
	// Only the server's test certificate is needed.
	server := httptest.NewTLSServer(nil)
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	must(t, err)
	inJSON := func(label string, der []byte) string {
		return strings.ReplaceAll(string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})), "\n", `\n`)
	}
	return &world{client: client, provider: newDirect(t), values: map[string]string{
		"organization": organization, "suffix": suffix, "owner": api.Text(owner, "email"), "public_key": cases.UserKey,
		"signing_key": cases.NewAccountKey(), "xkey": cases.CurveKey,
		"host": ownAddress(t), "other_host": ownAddress(t), "issuer": serveDiscovery(t), "other_issuer": serveDiscovery(t),
		"certificate": inJSON("CERTIFICATE", server.Certificate().Raw), "private_key": inJSON("PRIVATE KEY", key), "key": "k",
	}}
}

func (w *world) expand(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(name string) string { return w.values[strings.Trim(name, "{}")] })
}

func (w *world) parse(t *testing.T, text string) (value any) {
	decoder := json.NewDecoder(strings.NewReader(w.expand(text)))
	decoder.UseNumber()
	must(t, decoder.Decode(&value))
	return value
}

func (w *world) send(method, path string, body api.Object) (*api.Answer, error) {
	call := api.Call{Method: method, Path: w.expand(path), Body: body, Key: engine.RandomKey()}
	if method == http.MethodPatch {
		call.IfMatch = "*"
	}
	return w.client.Do(context.Background(), call)
}

func updateMethod(t *testing.T, k *engine.Kind) string {
	if document(t).Has(http.MethodPut, k.Item) {
		return http.MethodPut
	}
	return http.MethodPatch
}

// create makes an object by REST and imports it. The object is removed when the test owner ends.
func (w *world) create(t, owner *testing.T, s scenario) *direct {
	k, body := kindOf(t, s.kind), w.parse(t, cmp.Or(s.body, "{}")).(api.Object)
	w.values["name"] = cmp.Or(api.Text(body, "name"), s.label)
	method, path := http.MethodPost, k.Collection
	if s.body == "" {
		method, body = http.MethodGet, nil
	} else if !document(t).Has(method, path) {
		method, path = updateMethod(t, k), k.Item
	}
	answer, err := w.send(method, path, body)
	must(t, err)
	made := answer.Body
	w.values["password"] = api.Text(made, "password")
	for _, wrapper := range []string{"token", "device", "issuance"} {
		if inner, ok := made[wrapper].(api.Object); ok {
			made = inner
		}
	}
	w.values["id"], w.values["own_group"] = api.Text(made, "id"), api.Text(made, "signing_key_group_id")
	for label := range strings.SplitSeq(s.label, ",") {
		w.values[label] = w.values["id"]
		if k.ByName {
			w.values[label] = w.values["name"]
		}
	}
	if k == catalog.Project {
		w.replicated = fmt.Sprint(made["max_replicas"]) >= "3"
	}
	item := w.expand(k.Item)
	owner.Cleanup(func() {
		if k.Single && k != catalog.SSO && k != catalog.AuthCallout {
			_, _ = w.send(method, item, body)
		} else if k == catalog.Account || k.Parent == catalog.Organization {
			_ = deleteOutside(w.client, k.Name, item)
		}
	})
	if k == catalog.SigningKeyGroup {
		// Terraform's own create waits for the first key too. A state without a key has nothing that a rotation replaces.
		must(t, w.awaitKey(t, item, ""))
	}
	d := importDirectly(t, w.provider, k, w.expand(strings.Join(placeholder.FindAllString(k.Item, -1), "/")))
	if k == catalog.Credential {
		d.state["jwt"] = answer.Body["jwt"]
	}
	return d
}

func (w *world) apply(t *testing.T, k *engine.Kind, e edit) error {
	if words := strings.SplitN(e.rest, " ", 3); words[0] == http.MethodPost || words[0] == http.MethodPut {
		if strings.HasPrefix(words[1], "/v1/signing-key-groups/") {
			return w.rotateKey(t, words[1])
		}
		_, err := w.send(words[0], words[1], w.parse(t, words[2]).(api.Object))
		return err
	}
	current, err := w.client.Get(t.Context(), w.expand(k.Item), nil)
	must(t, err)
	value, beside, _ := strings.Cut(e.rest, " WITH ")
	path, method := strings.Split(e.field, "."), updateMethod(t, k)
	body := withValue(onlyWritable(current, "", writable(t, k)), path, w.parse(t, value)).(api.Object)
	if method == http.MethodPatch {
		body = api.Object{path[0]: body[path[0]]}
	}
	maps.Copy(body, w.parse(t, cmp.Or(beside, "{}")).(api.Object))
	_, err = w.send(method, k.Item, body)
	return err
}

// rotateKey waits for the reconciler, which shows the new key only after the call has returned.
func (w *world) rotateKey(t *testing.T, action string) error {
	path := w.expand(strings.TrimSuffix(action, "/actions/rotate"))
	group, err := w.client.Get(t.Context(), path, nil)
	must(t, err)
	_, err = w.send(http.MethodPost, action, api.Object{})
	must(t, err)
	return w.awaitKey(t, path, api.Text(group, "public_key"))
}

// awaitKey waits until a group shows another public key than the previous one.
func (w *world) awaitKey(t *testing.T, path, previous string) error {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		now, err := w.client.Get(ctx, path, nil)
		if err != nil || api.Text(now, "public_key") != previous {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func onlyWritable(object api.Object, prefix string, fields []string) api.Object {
	out := api.Object{}
	for name, value := range object {
		path := element.ReplaceAllString(prefix+name, ".*")
		if value == nil || !slices.ContainsFunc(fields, func(field string) bool { return strings.HasPrefix(field+".", path+".") }) {
			continue
		}
		if inner, ok := value.(api.Object); ok {
			value = onlyWritable(inner, path+".", fields)
		}
		out[name] = value
	}
	return out
}

func withValue(in any, path []string, value any) any {
	if len(path) == 0 {
		return value
	}
	if path[0] == "0" {
		list, _ := in.([]any)
		return []any{withValue(append(list, nil)[0], path[1:], value)}
	}
	out := api.Object{}
	if object, ok := in.(api.Object); ok {
		maps.Copy(out, object)
	}
	out[path[0]] = withValue(out[path[0]], path[1:], value)
	return out
}

// configurations returns the longest and the shortest configuration of the state. The longest is what Terraform generates.
func configurations(d *direct) (full, minimal kind.Values) {
	full, minimal = kind.Values{}, kind.Values{}
	for _, a := range d.kind.Attrs {
		if a.Mode != kind.Computed {
			full[a.Name] = d.state[a.Name]
		}
		if a.Mode == kind.Required || a.Mode == kind.Optional || a.Default != nil {
			minimal[a.Name] = d.state[a.Name]
		}
	}
	if d.state["queue_size_is_default"] == true {
		// Writing the default size is a real change, because the size then stops following the account's limits.
		delete(full, "queue_max_bytes")
	}
	return full, minimal
}

// checkSettled expects the configuration that is generated from the state to be valid and to plan nothing.
func (w *world) checkSettled(d *direct, after string) {
	full, _ := configurations(d)
	plan, said := d.plan(full)
	if said += d.validate(full); said != "" || !reflect.DeepEqual(plan, d.state) {
		d.t.Errorf("after %s, the generated configuration changes %v: %s", after, kind.Drifted(d.kind.Attrs, d.state, plan), said)
	}
}

// checkEdit expects both configurations to plan a change of the edited attribute, or to name it in a message.
func (w *world) checkEdit(d *direct, e edit) {
	// A device's rotation only matters to a state that holds the password.
	if d.kind == catalog.MqttDevice && e.field == "(secret)" {
		d.state["store_in_state"], d.state["password"] = true, w.values["password"]
	}
	full, minimal := configurations(d)
	if err := w.apply(d.t, d.kind, e); err != nil {
		d.t.Errorf("%s: %v", e.field, err)
		return
	}
	warned := d.refresh()
	if d.state == nil {
		if e.field != "(gone)" {
			d.t.Fatalf("%s removed the object", e.field)
		}
		return
	}
	attr := attrOf(d.kind.Attrs, e.field)
	message := regexp.MustCompile("`" + attr + "[`.]")
	if attr == "" {
		message = regexp.MustCompile("was replaced|rotat")
	}
	for name, config := range map[string]kind.Values{"full": full, "minimal": minimal} {
		if plan, said := d.plan(config); reflect.DeepEqual(plan[attr], d.state[attr]) && !message.MatchString(warned+said) {
			d.t.Errorf("%s is not in the plan of the %s configuration: %s", e.field, name, warned+said)
		}
	}
}

// attrOf returns the top-level attribute that holds a field, or "" for a secret.
func attrOf(attrs []kind.Attr, field string) string {
	aliases := map[string]string{"compatibilityPolicy": "compatibility_policy", "encoding": "value"}
	top, _, _ := strings.Cut(field, ".")
	for _, a := range attrs {
		if a.APIField() == cmp.Or(aliases[top], top) && !a.WriteOnly && field != "webhook.url" {
			return a.Name
		}
	}
	return ""
}
