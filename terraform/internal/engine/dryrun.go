package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// tryChange asks the API at plan time whether the change would be accepted and what it would remove.
func (r *Resource) tryChange(ctx context.Context, config, state, plan kind.Values, etag string, diagnostics *diag.Diagnostics) {
	if r.env.Ready() != nil {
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
	answer, err := r.dryRun(ctx, state, patch, etag)
	if r.kind.IsConflict(err) {
		conflict := err
		answer, err = r.tryRest(ctx, state, patch, etag, conflict)
		r.warnOfConflict(state, conflict, answer != nil, diagnostics)
		// Other fields may be valid only together with the refused one, but none depends on a stream's subjects.
		if r.kind.IsConflict(err) || (err != nil && !slices.Equal(refusedFields(conflict), []string{"subjects"})) {
			return
		}
	}
	switch code := api.CodeOf(err); {
	case err == nil:
		if answer != nil {
			r.report(state, answer.Body, diagnostics)
		}
	case code == "not_found" || code == "version_mismatch":
		// The apply deals with a version that keeps moving.
	case code == "":
		diagnostics.AddWarning("The change could not be tried", err.Error())
	case r.parentChanges(state):
		diagnostics.AddWarning("The change of "+r.kind.TypeName()+" could not be checked",
			"It would be refused now, but this plan also changes the project, account or stream that it belongs to. "+
				"The plan cannot say whether the change will be accepted or what it removes.\n"+err.Error())
	default:
		diagnostics.AddError("The change of "+r.kind.TypeName()+" would be refused", err.Error())
	}
}

// tryRest tries a patch without the fields in conflict, so that the plan still learns what it removes. It returns nil if none is named.
func (r *Resource) tryRest(ctx context.Context, state kind.Values, patch api.Object, etag string, conflict error) (*api.Answer, error) {
	fields := refusedFields(conflict)
	if isTakenSubject(conflict) {
		fields = append(fields, r.kind.Exclusive.Attrs...)
	}
	rest := maps.Clone(patch)
	maps.DeleteFunc(rest, func(field string, _ any) bool { return slices.Contains(fields, field) })
	switch len(rest) {
	case len(patch):
		return nil, nil
	case 0:
		return &api.Answer{}, nil
	}
	return r.dryRun(ctx, state, rest, etag)
}

func refusedFields(err error) []string {
	var problem *api.Problem
	if !errors.As(err, &problem) {
		return nil
	}
	return problem.Fields()
}

func (r *Resource) warnOfConflict(state kind.Values, conflict error, restTried bool, diagnostics *diag.Diagnostics) {
	text := "It would be refused now. The apply waits for the other changes of this plan, and fails here unless they end the conflict."
	if !restTried && slices.ContainsFunc(r.kind.Attrs, func(a kind.Attr) bool { return a.Removes }) {
		text += " The plan cannot say what this change removes."
	}
	diagnostics.AddWarning(fmt.Sprintf("The change of %s %q needs another change", r.kind.TypeName(), nameOf(state)), text+"\n"+conflict.Error())
}

// noteChange tells the plans of the objects below this one that it changes. Terraform plans them later if they refer to it.
func (r *Resource) noteChange(state kind.Values) {
	if id, ok := state["id"].(string); ok && r.env.Ready() == nil {
		r.env.Note("change of "+id, true)
	}
}

// parentChanges tells whether this plan changes a parent of the object, whose settings the dry run was checked against.
func (r *Resource) parentChanges(state kind.Values) bool {
	project, _ := state["project"].(string)
	account, _ := state["account"].(string)
	stream, _ := state["stream"].(string)
	return r.env.Ready() == nil && slices.ContainsFunc([]string{project, account, account + "/" + url.PathEscape(stream)},
		func(id string) bool { return r.env.Noted("change of "+id) != nil })
}

// dryRun tries a patch, against the present version if the state's is stale.
func (r *Resource) dryRun(ctx context.Context, state kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	item, err := Expand(r.kind.Item, state)
	if err != nil {
		return nil, err
	}
	call := api.Call{Method: http.MethodPatch, Path: item, Body: patch, IfMatch: etag, Query: url.Values{"dry_run": {"true"}}}
	answer, err := r.env.Client.Do(ctx, call)
	if api.CodeOf(err) != "version_mismatch" {
		return answer, err
	}
	current, err := r.kind.Load(ctx, r.env, state)
	if err != nil {
		return nil, err
	}
	call.IfMatch = current.ETag
	return r.env.Client.Do(ctx, call)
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
