package engine

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// tryChange asks the API at plan time whether the change would be accepted and what it would remove.
func (r *Resource) tryChange(ctx context.Context, config, state, plan kind.Values, etag string, diagnostics *diag.Diagnostics) {
	if r.env.Ready() != nil {
		return
	}
	item, err := Expand(r.kind.Item, state)
	if err != nil {
		return
	}
	// What the apply only finds out cannot be tried.
	certain := kind.Certain(kind.Cleared(r.kind.Attrs, config, state, plan))
	r.warnOfUnknownLimits(certain, diagnostics)
	patch, err := r.kind.patch(ctx, r.env, config, state, certain)
	if err != nil {
		diagnostics.AddError("The change of "+r.kind.TypeName()+" cannot be written", err.Error())
		return
	}
	if len(patch) == 0 {
		return
	}
	answer, err := r.dryRun(ctx, item, state, patch, etag)
	switch code := api.CodeOf(err); {
	case err == nil:
		r.report(state, answer.Body, diagnostics)
	case code == "not_found":
	case code == "subject_overlap" || code == "version_mismatch":
		// Subjects may be freed by another change of the same apply, and the apply deals with a version that keeps moving.
	case code == "":
		diagnostics.AddWarning("The change could not be tried", err.Error())
	case code == "plan_limit_exceeded":
		diagnostics.AddWarning("The change of "+r.kind.TypeName()+" does not fit the organisation's plan",
			"The apply fails here, unless it first upgrades the plan or lowers another account. Order them with depends_on.\n"+err.Error())
	case r.parentChanges(state):
		diagnostics.AddWarning("The change of "+r.kind.TypeName()+" could not be checked",
			"It would be refused now, but this plan also changes the account or stream that it belongs to. "+
				"The plan cannot say whether the change will be accepted or what it removes.\n"+err.Error())
	default:
		diagnostics.AddError("The change of "+r.kind.TypeName()+" would be refused", err.Error())
	}
}

// noteChange tells the plans of the objects below this one that it changes. Terraform plans them later if they refer to it.
func (r *Resource) noteChange(state kind.Values) {
	if id, ok := state["id"].(string); ok && r.env.Ready() == nil {
		r.env.Note("change of "+id, true)
	}
}

// parentChanges tells whether this plan changes the object's account or stream, whose limits the dry run was checked against.
func (r *Resource) parentChanges(state kind.Values) bool {
	account, _ := state["account"].(string)
	stream, _ := state["stream"].(string)
	return r.env.Noted("change of "+account) != nil || r.env.Noted("change of "+account+"/"+url.PathEscape(stream)) != nil
}

// dryRun tries a patch. It repeats the call after the two refusals that need not stop the apply, so that the plan still learns
// what the change removes.
func (r *Resource) dryRun(ctx context.Context, item string, state kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	call := api.Call{Method: http.MethodPatch, Path: item, Body: patch, IfMatch: etag, Query: url.Values{"dry_run": {"true"}}}
	answer, err := r.env.Client.Do(ctx, call)
	if api.CodeOf(err) == "version_mismatch" {
		current, errLoad := r.kind.Load(ctx, r.env, state)
		if errLoad != nil {
			return nil, errLoad
		}
		call.IfMatch = current.ETag
		answer, err = r.env.Client.Do(ctx, call)
	}
	if _, has := patch["subjects"]; has && len(patch) > 1 && api.CodeOf(err) == "subject_overlap" {
		delete(patch, "subjects")
		answer, err = r.env.Client.Do(ctx, call)
	}
	return answer, err
}

func (r *Resource) warnOfUnknownLimits(certain kind.Values, diagnostics *diag.Diagnostics) {
	for _, a := range r.kind.Attrs {
		if a.Removes && kind.IsUnknown(certain[a.Name]) {
			diagnostics.AddWarning("This change of "+r.kind.TypeName()+" may remove data",
				fmt.Sprintf("`%s` of %v is not known until the apply, so the plan cannot say whether stored messages are removed.", a.Name, certain["name"]))
		}
	}
}

// report turns the answer of a dry run into warnings.
func (r *Resource) report(state kind.Values, answer api.Object, diagnostics *diag.Diagnostics) {
	impact, _ := answer["impact"].(api.Object)
	removes, _ := impact["removes"].(api.Object)
	if amount := removedAmount(removes); amount != "" {
		diagnostics.AddWarning(fmt.Sprintf("This change removes data from %s %q", r.kind.TypeName(), state["name"]),
			"Applying it now removes "+amount+". They cannot be restored.")
	}
	sentences, _ := answer["warnings"].([]any)
	for _, sentence := range sentences {
		diagnostics.AddWarning(fmt.Sprintf("Note on %s %q", r.kind.TypeName(), state["name"]), fmt.Sprint(sentence))
	}
}

// removedAmount words the API's count, such as "40 messages (1720 bytes)"; "" where nothing is removed.
func removedAmount(removes api.Object) string {
	count := api.Text(removes, "messages")
	if count == "" || count == "0" {
		return ""
	}
	noun := "messages"
	if count == "1" {
		noun = "message"
	}
	amount := fmt.Sprintf("%s %s (%v bytes)", count, noun, removes["bytes"])
	if removes["exact"] == false {
		return "an estimated " + amount
	}
	return amount
}
