package kind

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Fallback is a value of Attr.Unset that is no literal.
type Fallback int

const (
	// ByServer leaves the value to the server: the plan shows it as unknown, and the patch says null.
	ByServer Fallback = iota + 1
	// ByMember takes back the members of an object that the configuration had set, and keeps the others.
	ByMember
	// Kept leaves the value as it is. It is for attributes that identify an object instead of configuring it.
	Kept
)

// Configured lists the paths, such as "scope.publish.allow", of the Follow attributes that a configuration sets.
func Configured(attrs []Attr, config Values) []string {
	var paths []string
	for _, a := range attrs {
		if !a.resettable() || config[a.Name] == nil {
			continue
		}
		paths = append(paths, a.Name)
		if a.Type == Object {
			for _, inner := range Configured(a.Attrs, valuesOf(config[a.Name])) {
				paths = append(paths, a.Name+"."+inner)
			}
		}
	}
	return paths
}

func (a Attr) resettable() bool {
	return a.Mode == Follow && !a.Local && a.Change != Replaced && a.Unset != Kept
}

// Removal plans what happens to the settings that a configuration leaves out.
type Removal struct {
	// Before is the result of Configured at the last create or update; empty after an import.
	Before []string
	// NewObject tells that the configuration allows changes that need a new object.
	NewObject bool
	// Warnings for the plan, filled by Plan.
	Warnings []string
}

// Plan gives the plan with every setting taken back whose line was deleted or that a configured setting excludes.
func (r *Removal) Plan(attrs []Attr, config, plan Values) Values {
	return r.object("", attrs, config, plan)
}

func (r *Removal) object(prefix string, attrs []Attr, config, plan Values) Values {
	out := maps.Clone(plan)
	for _, a := range attrs {
		path, value := prefix+a.Name, plan[a.Name]
		switch {
		case !a.resettable() || value == nil || IsUnknown(value):
		case config[a.Name] != nil:
			if a.Type == Object {
				out[a.Name] = r.object(path+".", a.Attrs, valuesOf(config[a.Name]), valuesOf(value))
			}
		case a.ExcludedBy != "" && config[a.ExcludedBy] != nil:
			if !isEmpty(value) {
				out[a.Name] = nil
			}
		case slices.Contains(r.Before, path):
			out[a.Name] = r.takeBack(path, a, value)
		case a.Type == Object && !a.Grants:
			out[a.Name] = r.object(path+".", a.Attrs, nil, valuesOf(value))
		case a.Grants && !isEmpty(value):
			r.warn("`%s` grants a right that this configuration does not show. It was set outside Terraform, or before the provider "+
				"recorded which lines a configuration has, so it stays. Write it into the configuration, or remove it in the console.", path)
		}
	}
	return out
}

func (r *Removal) takeBack(path string, a Attr, value any) any {
	target := a.unset()
	if a.Unset == ByMember {
		target = r.object(path+".", a.Attrs, nil, valuesOf(value))
		if !strings.Contains(path, ".") && isEmpty(target) {
			target = nil
		}
	}
	if Same(a, value, target) {
		return value
	}
	if a.Change != InPlace && !a.Droppable && !r.NewObject {
		r.warn("`%s` is no longer in the configuration, but stays as it is: it cannot be taken back in place. %s", path, a.Remedy)
		return value
	}
	if a.Restricts {
		r.warn("`%s` is no longer in the configuration, so this restriction is lifted.", path)
	}
	return target
}

func (r *Removal) warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}

// unset is the planned value of an attribute whose line was deleted.
func (a Attr) unset() any {
	switch {
	case a.Unset == ByServer:
		return Unknown
	case a.Unset != nil:
		return a.Unset
	}
	switch a.Type {
	case Bool:
		return false
	case List, Set, DurationList, Objects:
		return []any{}
	case Map:
		return Values{}
	default:
		return nil
	}
}

// Cleared gives the plan with null for the settings that it hands back to the server, so that Patch sends null for them.
func Cleared(attrs []Attr, config, state, plan Values) Values {
	out := maps.Clone(plan)
	for _, a := range attrs {
		switch value := plan[a.Name]; {
		case !a.resettable() || state[a.Name] == nil:
		case IsUnknown(value) && config[a.Name] == nil:
			out[a.Name] = nil
		case a.Type == Object && valuesOf(value) != nil:
			out[a.Name] = Cleared(a.Attrs, valuesOf(config[a.Name]), valuesOf(state[a.Name]), valuesOf(value))
		}
	}
	return out
}
