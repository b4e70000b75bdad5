package catalog

import (
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestEachTypeOfConnectorTakesItsOwnSettings(t *testing.T) {
	set := kind.Values{"topic": "t"}
	for _, each := range []struct {
		config kind.Values
		want   string
	}{
		{kind.Values{"type": "kafka_in"}, "kafka subject_prefix"},
		{kind.Values{"type": "kafka_in", "kafka": set, "subject_prefix": "in", "filter_subjects": []any{"x"}}, "filter_subjects"},
		{kind.Values{"type": "rabbitmq_out", "kafka": set, "webhook": set, "subject_prefix": "in"}, "kafka rabbitmq webhook subject_prefix"},
		{kind.Values{"type": "webhook_out", "filter_subjects": []any{"x"}}, ""},
		{kind.Values{"type": kind.Unknown, "kafka": set}, ""},
	} {
		if got := faultyAttrs(Connector.Validate(each.config)); got != each.want {
			t.Errorf("%v: %q", each.config, got)
		}
	}
}

func TestAHostIsOneAddressWithAPortAndWithoutALogin(t *testing.T) {
	for address, fault := range map[string]string{
		"b:9092": "", "amqps://B:5671/": "", "[::1]:9092": "",
		"amqp://u:p@b:5672": "login", "a:1,b:2": "entry of its own", "b:5672/vhost": "no path", "b": "host:port", "b:": "host:port",
	} {
		if got := (hostCheck{}).Fault(address); (got == "") != (fault == "") || !strings.Contains(got, fault) {
			t.Errorf("%s: %q", address, got)
		}
	}
	wantJSON(t, bareHost(" amqps://B:5671/ "), `"b:5671"`)
}

func TestConnectorSecretsAreSentWithANewVersionOrDestination(t *testing.T) {
	config := kind.Values{secretsVersion: int64(2), "password_wo": "p", "signing_secret_wo": "s"}
	for _, each := range []struct {
		version int64
		changed string
		want    string
	}{
		{1, "name", `{"authorization":null,"password":"p","second_signing_secret":null,"signing_secret":"s","tls_key":null}`},
		{2, "kafka", `{"password":"p"}`},
		{2, "rabbitmq", `{"password":"p"}`},
		{2, "tls", `{"password":"p"}`},
		{2, "name", `null`},
	} {
		patch := api.Object{each.changed: "x"}
		if err := Connector.Amend(t.Context(), nil, config, kind.Values{secretsVersion: each.version}, patch); err != nil {
			t.Fatal(err)
		}
		wantJSON(t, patch["secrets"], each.want)
	}
}

func TestANewConnectorGetsEachSecretInItsField(t *testing.T) {
	env := scripted(t, exchange{`POST /v1/accounts/a/connectors {"secrets":{"authorization":"3","password":"1","second_signing_secret":"5",` +
		`"signing_secret":"4","tls_key":"2"},"webhook":{"concurrency":2,"url":"6"}}`, `{"id":"conn_1"}`})
	plan := kind.Values{"account": "a", "password_wo": "1", "tls_key_wo": "2", "authorization_wo": "3", "signing_secret_wo": "4", "second_signing_secret_wo": "5", "url_wo": "6"}
	if _, err := Connector.Create(t.Context(), env, Connector, plan, api.Object{"webhook": api.Object{"concurrency": 2}}); err != nil {
		t.Error(err)
	}
}
