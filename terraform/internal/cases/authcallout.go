package cases

import (
	"fmt"
	"strings"
)

// WithCalloutKeys gives new keys to the variable of the auth callout's example.
func WithCalloutKeys(example string) string {
	const start = `variable "callout_keys" {`
	keys := fmt.Sprintf("\n  default = { service = %q, answers = %q, users = %q, encryption = %q }", UserKey, NewAccountKey(), NewAccountKey(), CurveKey)
	return strings.Replace(example, start, start+keys, 1)
}
