package acceptance

import (
	"fmt"
	"net"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/config"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// ownAddress reserves a port on the address that the local stack lets tenants name.
func ownAddress(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String()
}

func TestAccConnectorSecretsStayOutOfTheState(t *testing.T) {
	t.Parallel()
	client, suffix := stack(t)
	const address, secret = "penstock_connector.orders", "never-in-the-state"
	one, other := ownAddress(t), ownAddress(t)
	first := strings.NewReplacer("kafka.example.com:9092", one, "kafka = {", "paused = true\nkafka = {\nmax_request_bytes = \"1000000\"").Replace(examples(t, suffix, "connector")) + fmt.Sprintf(`
resource "penstock_connector" "hook" {
  account = penstock_account.orders.id
  name    = "hook"
  type    = "webhook_out"
  stream  = penstock_stream.orders.name
  paused  = true
  url_wo  = "http://%[1]s/${var.kafka_password}"
  webhook = { concurrency = 4, content_type = "application/json" }
}
resource "penstock_connector" "queue" {
  account        = penstock_account.orders.id
  name           = "queue"
  type           = "rabbitmq_in"
  stream         = penstock_stream.orders.name
  paused         = true
  subject_prefix = "orders.rabbit"
  rabbitmq       = { hosts = ["amqps://%[1]s/"], username = "shop", queue = "orders" }
  password_wo    = var.kafka_password
}`, ownAddress(t))
	moved := strings.NewReplacer(one, " SASL_SSL://"+other, `webhook = { concurrency = 4, content_type = "application/json" }`, "", `key               = "token:2"`, "").Replace(first)
	anonymous := strings.NewReplacer("SASL_", "", `username          = "penstock"`, "", "password_wo        = var.kafka_password", "", "version = 1", "version = 2").Replace(moved)
	stored := func(want string) resource.TestCheckFunc {
		return func(state *terraform.State) error {
			for name, each := range state.RootModule().Resources {
				if strings.Contains(fmt.Sprint(each.Primary.Attributes), secret) {
					return fmt.Errorf("the state of %s has the secret", name)
				}
			}
			values := state.RootModule().Resources[address].Primary.Attributes
			found, err := client.Get(t.Context(), "/v1/accounts/"+values["account"]+"/connectors/"+values["id"], nil)
			if err == nil && fmt.Sprint(found["secrets_set"]) != want {
				err = fmt.Errorf("the stored secrets are %v, want %s", found["secrets_set"], want)
			}
			return err
		}
	}
	steps := []resource.TestStep{
		{Config: strings.Replace(first, "amqps://", "amqps://shop:word@", 1), PlanOnly: true, ExpectError: regexp.MustCompile("A login in the address")},
		{Config: first, Check: stored("[password]")},
		{ResourceName: address, ImportState: true, ImportStateId: "examples-" + suffix + "/orders/to-kafka", ImportStateVerify: true, ImportStateVerifyIgnore: []string{"secrets_wo_version"}},
		{Config: moved, Check: resource.ComposeTestCheckFunc(stored("[password]"), resource.TestCheckResourceAttr(address, "kafka.key", "subject"),
			resource.TestCheckResourceAttr("penstock_connector.hook", "webhook.concurrency", "1"))},
		{Config: anonymous, Check: stored("[]")},
	}
	for i := range steps {
		steps[i].ConfigVariables = config.Variables{"kafka_password": config.StringVariable(secret)}
	}
	providertest.Run(t, resource.TestCase{Steps: steps})
}
