package kind

import "strings"

// Drifted lists the paths, such as "limits.connections", of the settings that differ between two states of an object.
// The computed attribute "state" counts too, because it shows that the object was revoked, declined or suspended.
func Drifted(attrs []Attr, before, after Values) []string {
	var paths []string
	for _, a := range attrs {
		from, to := before[a.Name], after[a.Name]
		switch {
		case (!a.sent() && a.Name != "state") || Same(a, from, to):
		case a.Type == Object && from != nil && to != nil:
			for _, inner := range Drifted(a.Attrs, valuesOf(from), valuesOf(to)) {
				paths = append(paths, a.Name+"."+inner)
			}
		default:
			paths = append(paths, a.Name)
		}
	}
	return paths
}

// At returns the value at a path such as "limits.connections", or nil.
func At(values Values, path string) any {
	var value any = values
	for name := range strings.SplitSeq(path, ".") {
		value = valuesOf(value)[name]
	}
	return value
}
