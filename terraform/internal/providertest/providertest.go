// Package providertest runs Terraform test cases with the provider in the test's process.
package providertest

import (
	"context"
	"regexp"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/list"
	framework "github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-testing/echoprovider"
	helper "github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/penstock/terraform-provider-penstock/internal/provider"
)

const name = "penstock"

var blockHeader = regexp.MustCompile(`(resource|data|list)\s+"(\w+)"`)

// Run runs a test case. Each step starts Terraform several times, and each start transfers all schemas, so the provider
// offers only the resources, data sources and lists that the steps declare. The "echo" provider is added if a step uses it.
func Run(t *testing.T, test helper.TestCase) {
	t.Helper()
	declared := map[block]bool{}
	for _, step := range test.Steps {
		for _, header := range blockHeader.FindAllStringSubmatch(step.Config, -1) {
			declared[block{header[1], header[2]}] = true
		}
	}
	test.ProtoV6ProviderFactories = map[string]func() (tfprotov6.ProviderServer, error){
		name: providerserver.NewProtocol6WithError(filtered{provider.New("test")().(complete), declared}),
	}
	if declared[block{"resource", "echo"}] {
		test.ProtoV6ProviderFactories["echo"] = echoprovider.NewProviderServer()
	}
	helper.UnitTest(t, test)
}

type block struct{ keyword, typeName string }

// complete lists the optional interfaces that the provider implements.
type complete interface {
	framework.ProviderWithActions
	framework.ProviderWithEphemeralResources
	framework.ProviderWithFunctions
	framework.ProviderWithListResources
	framework.ProviderWithValidateConfig
}

type filtered struct {
	complete
	declared map[block]bool
}

func (p filtered) Resources(ctx context.Context) []func() resource.Resource {
	return slices.DeleteFunc(p.complete.Resources(ctx), func(create func() resource.Resource) bool {
		var meta resource.MetadataResponse
		create().Metadata(ctx, resource.MetadataRequest{ProviderTypeName: name}, &meta)
		return !p.declared[block{"resource", meta.TypeName}] && !p.declared[block{"list", meta.TypeName}]
	})
}

func (p filtered) ListResources(ctx context.Context) []func() list.ListResource {
	return slices.DeleteFunc(p.complete.ListResources(ctx), func(create func() list.ListResource) bool {
		var meta resource.MetadataResponse
		create().Metadata(ctx, resource.MetadataRequest{ProviderTypeName: name}, &meta)
		return !p.declared[block{"list", meta.TypeName}]
	})
}

func (p filtered) DataSources(ctx context.Context) []func() datasource.DataSource {
	return slices.DeleteFunc(p.complete.DataSources(ctx), func(create func() datasource.DataSource) bool {
		var meta datasource.MetadataResponse
		create().Metadata(ctx, datasource.MetadataRequest{ProviderTypeName: name}, &meta)
		return !p.declared[block{"data", meta.TypeName}]
	})
}
