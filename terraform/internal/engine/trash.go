package engine

import (
	"errors"
	"fmt"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// NameInTrash words the API's answer that a deleted stream or bucket keeps the planned name, with the remedies that Terraform has.
func (k *Kind) NameInTrash(answer error, plan kind.Values) string {
	return fmt.Sprintf("%q was deleted, and keeps its name until %v so that it can be restored. Do one of these:\n"+
		"  - Choose another name.\n"+
		"  - Set replace_deleted = true to give up its data and make a new one.\n"+
		"  - Restore it with the action penstock_restore or in the console, then run:\n"+
		"    terraform import %s.<name> '%s'", plan["name"], param(answer, "purge_at"), k.TypeName(), k.importID(plan))
}

func param(err error, name string) any {
	var problem *api.Problem
	if errors.As(err, &problem) {
		return problem.Params[name]
	}
	return nil
}
