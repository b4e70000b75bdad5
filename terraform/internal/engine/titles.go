package engine

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// Notice is a warning with a title of its own.
type Notice struct {
	Title, Text string
}

// Distinguish numbers each warning whose title this run has used for another one, because Terraform shows only the first warning of
// a title. The object, such as its id, tells equal texts apart.
func (e *Env) Distinguish(object any, diagnostics *diag.Diagnostics) {
	if e == nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.titled == nil {
		e.titled = map[string][]string{}
	}
	for i, each := range *diagnostics {
		if each.Severity() != diag.SeverityWarning {
			continue
		}
		title, content := each.Summary(), fmt.Sprint(object, "\n", each.Detail())
		if !slices.Contains(e.titled[title], content) {
			e.titled[title] = append(e.titled[title], content)
		}
		number := slices.Index(e.titled[title], content) + 1
		if number == 1 {
			continue
		}
		var numbered diag.Diagnostic = diag.NewWarningDiagnostic(fmt.Sprintf("%s (%d)", title, number), each.Detail())
		if located, ok := each.(diag.DiagnosticWithPath); ok {
			numbered = diag.WithPath(located.Path(), numbered)
		}
		(*diagnostics)[i] = numbered
	}
}
