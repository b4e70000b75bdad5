package catalog

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

const profilePath = "/v1/orgs/{organization}/billing-profile"

// BillingProfile is whom an organisation's invoices are addressed to.
var BillingProfile = &engine.Kind{
	Name: "billing_profile",
	Doc: "Whom an organisation's invoices are addressed to. A paid plan needs a complete profile. Every organisation has exactly one: " +
		"creating the resource writes the configured fields, and destroying it leaves the profile as it is, because open invoices need it.",
	Collection: profilePath, Item: profilePath,
	Parent:       Organization,
	ParentAttr:   "organization",
	ByName:       true,
	Single:       true,
	Identity:     []string{"organization"},
	CreateSchema: "BillingProfilePut", PatchSchema: "BillingProfilePut", ObjectSchema: "BillingProfile",
	Create: createSingle,
	Change: changeSingle,
	Remove: func(context.Context, *engine.Env, kind.Values, string) error { return nil },
	Attrs: []kind.Attr{
		id("that of the organisation"),
		owner(),
		line("legal_name", "Name of the company or person"),
		line("address_line1", "Street and number"),
		line("address_line2", "Second line of the address"),
		line("postal_code", "Postal code"),
		line("city", "City"),
		line("region", "State or province"),
		code("country", "Two-letter code of ISO 3166, such as `DE`"),
		code("tax_id", "VAT or other tax id"),
		line("po_number", "Purchase order number, printed on invoices"),
		addresses("emails", "Who gets invoices and reminders besides the owners"),
		unset(code("currency", "ISO 4217 code. It is fixed by the first paid plan, invoice or credit"), kind.Kept),
		volatile(computed("tax_status", kind.String, "`none`, `unverified` or `valid`")),
		volatile(computed("complete", kind.Bool, "Whether it is enough for a paid plan")),
		timeouts(),
	},
}

// createSingle keeps the fields that the configuration does not set, which a plain PUT would empty.
func createSingle(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	present, err := k.Load(ctx, env, plan)
	if err != nil {
		return nil, err
	}
	whole, err := kind.Body(k.Attrs, kind.Read(k.Attrs, present.Body, nil))
	if err != nil {
		return nil, err
	}
	maps.Copy(whole, body)
	return putWhole(ctx, env, k, plan, whole, "")
}

func changeSingle(ctx context.Context, env *engine.Env, k *engine.Kind, _, plan kind.Values, _ api.Object, etag string) (*api.Answer, error) {
	whole, err := kind.Body(k.Attrs, plan)
	if err != nil {
		return nil, err
	}
	return putWhole(ctx, env, k, plan, whole, etag)
}

// putWhole replaces an object whose API has no merge patches.
func putWhole(ctx context.Context, env *engine.Env, k *engine.Kind, values kind.Values, body api.Object, etag string) (*api.Answer, error) {
	path, err := engine.Expand(k.Item, values)
	if err != nil {
		return nil, err
	}
	parent, _ := kind.Find(k.Attrs, k.ParentAttr)
	delete(body, parent.APIField())
	return env.Client.Do(ctx, api.Call{Method: http.MethodPut, Path: path, Body: body, IfMatch: etag})
}

// owner is the organisation of an object of billing or sign-in. It stands in the path only, so no answer has it.
func owner() kind.Attr {
	a := organization()
	a.CreateOnly = true
	return a
}

func volatile(a kind.Attr) kind.Attr {
	a.Volatile = true
	return a
}

// oneLine is a text as billing stores it.
func oneLine(text string) string {
	return strings.Join(strings.Fields(norm.NFC.String(text)), " ")
}

func folded(text string) string { return strings.ToLower(oneLine(text)) }

func line(name, doc string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.String, Mode: kind.Follow, Doc: doc, Normalize: oneLine}
}

func code(name, doc string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.String, Mode: kind.Follow, Doc: doc, Normalize: folded}
}

func addresses(name, doc string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.Set, Mode: kind.Follow, Doc: doc, Normalize: foldedAddress}
}

// withMoney gives a copy of an object in which these fields are texts such as "29.00 USD" instead of minor units.
func withMoney(object api.Object, fields ...string) api.Object {
	out := maps.Clone(object)
	for _, field := range fields {
		number, _ := object[field].(json.Number)
		if minor, err := number.Int64(); err == nil {
			out[field] = quantity.Money{Minor: minor, Currency: api.Text(object, "currency")}.String()
		}
	}
	return out
}

// objectsOf gives the objects of a JSON array.
func objectsOf(value any) []api.Object {
	items, _ := value.([]any)
	var out []api.Object
	for _, item := range items {
		if object, ok := item.(api.Object); ok {
			out = append(out, object)
		}
	}
	return out
}
