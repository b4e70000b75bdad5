package acceptance

import (
	"maps"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/provider"
)

// direct makes Terraform's calls for one resource in the test's process, which is cheap enough for hundreds of plans.
type direct struct {
	t       *testing.T
	kind    *engine.Kind
	server  tfprotov6.ProviderServer
	schemas *tfprotov6.GetProviderSchemaResponse
	state   kind.Values
	private []byte
}

// newDirect returns a provider without a resource.
func newDirect(t *testing.T) direct {
	t.Helper()
	server := providerserver.NewProtocol6(provider.New("test")())()
	schemas, err := server.GetProviderSchema(t.Context(), &tfprotov6.GetProviderSchemaRequest{})
	must(t, err)
	return direct{server: server, schemas: schemas}
}

func importDirectly(t *testing.T, d direct, k *engine.Kind, id string) *direct {
	t.Helper()
	d.t, d.kind = t, k
	d.configure()
	answer, err := d.server.ImportResourceState(t.Context(), &tfprotov6.ImportResourceStateRequest{TypeName: k.TypeName(), ID: id})
	must(t, err)
	d.warnings(answer.Diagnostics)
	d.state, d.private = d.decode(answer.ImportedResources[0].State), answer.ImportedResources[0].Private
	if said := d.refresh(); said != "" {
		t.Errorf("the import warns: %s", said)
	}
	return &d
}

// configure drops the provider's caches, as each run of Terraform does.
func (d *direct) configure() {
	answer, err := d.server.ConfigureProvider(d.t.Context(), &tfprotov6.ConfigureProviderRequest{Config: d.encodeAs(d.schemas.Provider.ValueType(), kind.Values{})})
	must(d.t, err)
	d.warnings(answer.Diagnostics)
}

// refresh updates the state and returns the warnings.
func (d *direct) refresh() string {
	d.configure()
	answer, err := d.server.ReadResource(d.t.Context(), &tfprotov6.ReadResourceRequest{TypeName: d.kind.TypeName(), CurrentState: d.encode(d.state), Private: d.private})
	must(d.t, err)
	warnings := d.warnings(answer.Diagnostics)
	d.state, d.private = d.decode(answer.NewState), answer.Private
	return warnings
}

// plan returns the planned values, and the text of all warnings and errors.
func (d *direct) plan(config kind.Values) (kind.Values, string) {
	answer, err := d.server.PlanResourceChange(d.t.Context(), &tfprotov6.PlanResourceChangeRequest{TypeName: d.kind.TypeName(),
		PriorState: d.encode(d.state), PriorPrivate: d.private, Config: d.encode(config), ProposedNewState: d.encode(proposed(d.kind.Attrs, config, d.state))})
	must(d.t, err)
	return d.decode(answer.PlannedState), textOf(answer.Diagnostics)
}

func (d *direct) validate(config kind.Values) string {
	answer, err := d.server.ValidateResourceConfig(d.t.Context(), &tfprotov6.ValidateResourceConfigRequest{TypeName: d.kind.TypeName(), Config: d.encode(config)})
	must(d.t, err)
	return textOf(answer.Diagnostics)
}

// proposed merges as Terraform does: a computed attribute that the configuration omits keeps its value.
func proposed(attrs []kind.Attr, config, state kind.Values) kind.Values {
	out := maps.Clone(config)
	for _, a := range attrs {
		if inner, ok := config[a.Name].(kind.Values); ok && a.Type == kind.Object {
			prior, _ := state[a.Name].(kind.Values)
			out[a.Name] = proposed(a.Attrs, inner, prior)
		} else if config[a.Name] == nil && (a.Mode == kind.Follow || a.Mode == kind.Computed) {
			out[a.Name] = state[a.Name]
		}
	}
	return out
}

// warnings ends the test if there is an error.
func (d *direct) warnings(diagnostics []*tfprotov6.Diagnostic) string {
	for _, each := range diagnostics {
		if each.Severity == tfprotov6.DiagnosticSeverityError {
			d.t.Fatal(textOf(diagnostics))
		}
	}
	return textOf(diagnostics)
}

func textOf(diagnostics []*tfprotov6.Diagnostic) string {
	var out strings.Builder
	for _, each := range diagnostics {
		out.WriteString(each.Summary + ": " + each.Detail + "\n")
	}
	return out.String()
}

func (d *direct) valueType() tftypes.Type {
	return d.schemas.ResourceSchemas[d.kind.TypeName()].ValueType()
}

func (d *direct) encode(values kind.Values) *tfprotov6.DynamicValue {
	return d.encodeAs(d.valueType(), values)
}

func (d *direct) encodeAs(of tftypes.Type, values kind.Values) *tfprotov6.DynamicValue {
	raw, err := kind.ToTerraform(of, values)
	must(d.t, err)
	out, err := tfprotov6.NewDynamicValue(of, raw)
	must(d.t, err)
	return &out
}

func (d *direct) decode(value *tfprotov6.DynamicValue) kind.Values {
	raw, err := value.Unmarshal(d.valueType())
	must(d.t, err)
	values, err := kind.ValuesFrom(raw)
	must(d.t, err)
	return values
}
