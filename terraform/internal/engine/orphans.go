package engine

import (
	"context"
	"fmt"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Orphan is a kind of object that outlives another one but stops working without it.
type Orphan struct {
	// Title says what they are and what happens to them.
	Title string
	// Find returns their names.
	Find func(ctx context.Context, env *Env, state kind.Values) ([]string, error)
}

// listOrphans names what stops when the object goes, whether or not Terraform manages it.
func (r *Resource) listOrphans(ctx context.Context, state kind.Values) string {
	var lines []string
	for _, orphan := range r.kind.Orphans {
		names, err := orphan.Find(ctx, r.env, state)
		if len(names) > mostNamed {
			names = append(names[:mostNamed], "and more")
		}
		if err != nil && !api.IsGone(err) {
			names = append(names, fmt.Sprintf("not all could be listed: %v", err))
		}
		if len(names) > 0 {
			lines = append(lines, orphan.Title+": "+strings.Join(names, ", "))
		}
	}
	return strings.Join(lines, "\n")
}
