package kind

import (
	"fmt"
	"strings"
)

// Describe is the text of an attribute in the documentation: meaning, unit, values, default, effect of a change.
func Describe(a Attr) string {
	parts := []string{strings.TrimSuffix(a.Doc, ".") + "."}
	switch a.Type {
	case Duration, DurationList:
		parts = append(parts, "A duration such as `\"90s\"`, `\"72h\"` or `\"3d\"`.")
	case Size:
		parts = append(parts, "A size such as `\"10GiB\"`, or bytes.")
	case Money:
		parts = append(parts, "An amount with its currency, such as `\"250.00 USD\"`.")
	case Time:
		parts = append(parts, "A time in RFC 3339.")
	}
	if len(a.OneOf) > 0 {
		parts = append(parts, "One of `"+strings.Join(a.OneOf, "`, `")+"`.")
	}
	if a.Min != a.Max {
		parts = append(parts, "Range: "+bounds(a)+".")
	}
	if a.Check != nil {
		parts = append(parts, a.Check.Describe()+".")
	}
	switch {
	case a.Default != nil:
		parts = append(parts, fmt.Sprintf("Default `%v`.", a.Default))
	case a.Mode == Follow:
		parts = append(parts, leftOut(a))
	}
	switch a.Change {
	case Refused:
		parts = append(parts, "**Changing it is a plan error**: "+a.Remedy)
	case OneWay:
		parts = append(parts, "**Cannot be undone.**")
	case Replaced:
		parts = append(parts, "Changing it makes a new object.")
	}
	return strings.Join(parts, " ")
}

// leftOut says what happens to a Follow attribute that the configuration does not set.
func leftOut(a Attr) string {
	if !a.resettable() || (a.Change != InPlace && !a.Droppable) {
		return "Left out: follows the server."
	}
	const start = "Never set: follows the server. Deleting the line "
	switch target := a.unset(); {
	case a.Unset == ByMember:
		return start + "takes back what it had set."
	case IsUnknown(target):
		return start + "restores the server's default."
	case a.Type == Bool || !isEmpty(target):
		return start + fmt.Sprintf("sets `%v`.", target)
	default:
		return start + "clears it."
	}
}
