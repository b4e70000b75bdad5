package catalog

import (
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestThePlanOfANewBucketTellsOfADeletedOneOfItsName(t *testing.T) {
	for _, each := range []struct {
		answer  string
		replace bool
		want    string
	}{
		{"deleted_recoverable", false, "The apply will fail here"},
		{"deleted_recoverable", true, "deletes it for good"},
		{"not_found", false, ""},
	} {
		env := scripted(t, exchange{"GET /v1/accounts/a/kv/B", each.answer})
		step := &engine.PlanStep{Kind: KvBucket, Plan: kind.Values{"account": "a", "name": "B", "replace_deleted": each.replace}}
		warnOfDeleted(t.Context(), env, step)
		if got := strings.Join(step.Warnings, ""); !strings.Contains(got, each.want) || (got == "") != (each.want == "") {
			t.Errorf("%+v: %q", each, got)
		}
	}
}

func TestTheRefusalOfADeletedNameHasTerraformsRemedies(t *testing.T) {
	refusal := &api.Problem{Code: "already_exists", Detail: "Restore it with POST",
		Params: map[string]any{"recoverable": true, "purge_at": "2027-01-12T10:00:00Z"}}
	got := Stream.ExplainExisting(refusal, kind.Values{"account": "a", "name": "S"}).Error()
	for _, want := range []string{`"S" was deleted`, "2027-01-12T10:00:00Z", "replace_deleted = true", "penstock_restore", "'a/S'"} {
		if !strings.Contains(got, want) || strings.Contains(got, "POST") {
			t.Errorf("want %q and no POST in: %s", want, got)
		}
	}
}
