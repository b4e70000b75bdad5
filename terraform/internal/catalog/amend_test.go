package catalog

import (
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestAPatchGetsTheDefaultsThatTheAPIDoesNotApply(t *testing.T) {
	env := scripted(t, exchange{"GET /v1/accounts/a", `{"project_id":"p"}`}, exchange{"GET /v1/projects/p", `{"environment":"production"}`},
		exchange{"GET /v1/projects/p", `{"environment":"staging"}`}, exchange{"GET /v1/accounts/a/offers/s", `{"subject":"x"}`})
	for _, each := range []struct {
		kind  *engine.Kind
		zones int64
		field string
		want  string
	}{
		{Stream, 0, "deletion_protection", `{"deletion_protection":true,"num_replicas":1}`},
		{Account, 0, "deletion_protection", `{"deletion_protection":false}`},
		{Import, 0, "subject", `{"subject":"x"}`},
		{Project, 2, "min_replicas", `{"min_replicas":1}`},
		{Project, 3, "min_replicas", `{"min_replicas":3}`},
	} {
		patch, state := api.Object{each.field: nil}, kind.Values{"account": "a", "project": "p", "share": "s", "max_replicas": each.zones}
		if err := each.kind.Amend(t.Context(), env, kind.Values{"num_replicas": int64(1)}, state, patch); err != nil {
			t.Fatal(err)
		}
		wantJSON(t, patch, each.want)
	}
}

func TestAConsumersFixedFieldsAreNotManaged(t *testing.T) {
	patch, state := api.Object{"ack_policy": "none", "max_ack_pending": nil}, kind.Values{managedFields: []any{"ack_wait", "max_ack_pending"}}
	if err := Consumer.Amend(t.Context(), nil, kind.Values{"ack_policy": "none"}, state, patch); err != nil {
		t.Fatal(err)
	}
	wantJSON(t, patch, `{"ack_policy":"none","managed_fields":["ack_wait"],"max_ack_pending":null}`)
}
