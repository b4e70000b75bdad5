// Command changesguide writes the guide that says for every attribute what a change of it does, from the descriptions.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const header = `---
page_title: "What each change does"
description: |-
  For every attribute: changed in place, a new object, or a plan error.
---

# What each change does

*In place* keeps the object and its data. *Plan error* is what only a new object could have and would lose data, positions or credentials: the error says
what to do instead, and ` + "`allow_destructive_replace`" + ` (for consumers ` + "`on_immutable_change`" + `) lifts it. *Replace* makes a new object where nothing is lost.
Attributes that are not named here are changed in place.

A value that is not known until the apply counts as changed wherever a change replaces the object. Where a change is a plan error, the plan warns instead,
and the apply stops if the value turns out to be another one.

## Replacing a parent

This holds for a changed attribute, ` + "`-replace`" + ` and a tainted resource. Protection stops the plan or the apply. Other objections only warn in the plan, because a destroy runs that plan first.

| Replaced | Its children |
|---|---|
| Stream or bucket | Consumers and entries are created again in the same apply. The plan shows that as an update, and they stay in the state with their data if the parent stays. Under a new name they are replaced, a consumer only with ` + "`on_immutable_change = \"recreate\"`" + `. Snapshot schedules, schema bindings and connectors stay. A share is carried over if this configuration manages it, and ends otherwise. The plan [names what stalls](changing-together.md#what-a-replacement-stalls), such as mirrors and connectors. |
| Account, user, export, share, service account | They are replaced in the same apply. |
| Signing key group | Users and edge sites are replaced if they allow it. Otherwise the plan warns and the apply fails. |
| Project | The plan warns of its accounts and service accounts. The apply fails while it has accounts. |
| Schema, notification channel | The apply fails, and keeps it, while a binding or rule uses it. |

Refer to the parent's resource, as in ` + "`stream = penstock_stream.orders.name`" + `. A child that spells out the id or name stops the plan or the apply
if it would be lost. The provider cannot see children in another state or under another alias, so it treats them as unmanaged. The plan's warning lists what the parent holds,
up to 100 names of each kind. With ` + "`-replace`" + `, Terraform drops it unless another resource is planned later, so the apply repeats it; ` + "`terraform taint`" + ` keeps it.
With ` + "`create_before_destroy`" + `, a forced replacement stops before it deletes a parent that still has unmanaged children, and the next apply deletes them.
`

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: changesguide FILE")
	}
	var out strings.Builder
	out.WriteString(header)
	for _, k := range catalog.All() {
		fmt.Fprintf(&out, "\n## %s\n\n", k.TypeName())
		rows := 0
		for _, a := range k.Attrs {
			if a.Change == kind.InPlace || a.Mode == kind.Computed {
				continue
			}
			if rows == 0 {
				out.WriteString("| Attribute | A change is | Instead |\n|---|---|---|\n")
			}
			rows++
			if a.Change == kind.Replaced {
				a.Remedy = ""
			}
			fmt.Fprintf(&out, "| `%s` | %s | %s |\n", a.Name, a.Change, a.Remedy)
		}
		if rows == 0 {
			out.WriteString("Everything is changed in place.\n")
		}
	}
	if err := os.WriteFile(os.Args[1], []byte(out.String()), 0o644); err != nil {
		log.Fatal(err)
	}
}
