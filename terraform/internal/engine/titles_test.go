package engine_test

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/engine"
)

func TestOnlyARepeatOfTheSameWarningSharesItsTitle(t *testing.T) {
	env := &engine.Env{}
	for _, each := range []struct{ object, text, want string }{
		{"a", "one", "Note"}, {"a", "two", "Note (2)"}, {"b", "one", "Note (3)"}, {"a", "two", "Note (2)"},
	} {
		var found diag.Diagnostics
		found.AddWarning("Note", each.text)
		found.AddError("Note", "an error")
		env.Distinguish(each.object, &found)
		if found[0].Summary() != each.want || found[0].Detail() != each.text || found[1].Summary() != "Note" {
			t.Errorf("%v: %v", each, found)
		}
	}
}
