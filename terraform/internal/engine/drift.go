package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Hidden describes a part of an object that the state does not hold, usually a secret.
type Hidden struct {
	// What starts the warning, such as "The client secret".
	What string
	// Field of the API's object that changes whenever the secret is written.
	Field string
	// Only names an attribute without which the object has no secret; optional.
	Only string
}

// drift is the part of the private state in which a refresh tells the plan what changed outside Terraform.
// A refresh does not see the configuration, and a plan does not see the previous state.
type drift struct {
	// Paths of the settings that the last refresh found changed.
	Paths []string `json:"paths,omitempty"`
	// SecretVersion is the last seen value of Hidden.Field.
	SecretVersion string `json:"secret_version,omitempty"`
	// SecretChanged is set if the last refresh found another version.
	SecretChanged bool `json:"secret_changed,omitempty"`
	// SecretStale stays set until Terraform writes the secret again.
	SecretStale bool `json:"secret_stale,omitempty"`
}

const (
	driftKey      = "drift"
	versionSuffix = "_wo_version"
)

// driftOf returns false after an import and for the state of an earlier provider. Both lack attributes, which is not drift.
func driftOf(ctx context.Context, data private) (drift, bool) {
	var found drift
	content, _ := data.GetKey(ctx, driftKey)
	err := json.Unmarshal(content, &found)
	return found, err == nil
}

func (d drift) store(ctx context.Context, data privateWriter) diag.Diagnostics {
	content, _ := json.Marshal(d)
	return data.SetKey(ctx, driftKey, content)
}

func (s Hidden) version(object api.Object, values kind.Values) string {
	if object[s.Field] == nil || (s.Only != "" && values[s.Only] == nil) {
		return ""
	}
	return fmt.Sprint(object[s.Field])
}

// noteRefresh records how values differ from the state. It removes a replaced secret from values, so that the plan rotates it.
func (k *Kind) noteRefresh(ctx context.Context, object api.Object, state, values kind.Values, data privateWriter) diag.Diagnostics {
	last, tracked := driftOf(ctx, data)
	now := drift{SecretVersion: last.SecretVersion, SecretStale: last.SecretStale}
	if tracked {
		now.Paths = kind.Drifted(k.Attrs, state, values)
	}
	if version := k.Hidden.version(object, values); version != "" {
		now.SecretVersion = version
	}
	if last.SecretVersion != "" && now.SecretVersion != last.SecretVersion {
		now.SecretChanged, now.SecretStale = true, true
		delete(values, "secret")
	}
	return now.store(ctx, data)
}

// noteUpdate keeps a secret marked as stale unless the update wrote it.
func (k *Kind) noteUpdate(ctx context.Context, object, patch api.Object, state, plan kind.Values, data privateWriter) diag.Diagnostics {
	last, _ := driftOf(ctx, data)
	written := k.raisesVersion(state, plan) ||
		slices.ContainsFunc(k.Attrs, func(a kind.Attr) bool { return a.WriteOnly && patch[a.APIField()] != nil })
	return drift{SecretVersion: k.Hidden.version(object, plan), SecretStale: last.SecretStale && !written}.store(ctx, data)
}

func (k *Kind) raisesVersion(state, plan kind.Values) bool {
	return slices.ContainsFunc(k.Attrs, func(a kind.Attr) bool {
		return strings.HasSuffix(a.Name, versionSuffix) && state[a.Name] != plan[a.Name]
	})
}

// versionAttr returns the attribute that writes the configured secrets again, or "" if none is configured.
func (k *Kind) versionAttr(config kind.Values) string {
	for _, a := range k.Attrs {
		if a.WriteOnly && config[a.Name] != nil {
			if k.has(a.Name + "_version") {
				return a.Name + "_version"
			}
			return k.AmendOn
		}
	}
	return ""
}

// warnOfDrift warns of the outside changes that the plan does not undo.
func (k *Kind) warnOfDrift(ctx context.Context, config, state, plan kind.Values, data private, diagnostics *diag.Diagnostics) {
	found, _ := driftOf(ctx, data)
	var lines []string
	for _, path := range found.Paths {
		if now := kind.At(state, path); kind.At(config, path) == nil && (path == "state" || reflect.DeepEqual(now, kind.At(plan, path))) {
			lines = append(lines, fmt.Sprintf("`%s` is now %s.", path, asJSON(now)))
		}
	}
	if len(lines) > 0 {
		lines = append(lines, "The configuration does not set this, so the next apply accepts it. To enforce a setting, add its line.")
	}
	if attr := k.versionAttr(config); found.SecretStale && attr != "" && !k.raisesVersion(state, plan) {
		lines = append(lines, fmt.Sprintf("%s was replaced and may differ from the configuration. Set or raise `%s` to write it again.", k.Hidden.What, attr))
	} else if found.SecretChanged {
		lines = append(lines, k.Hidden.What+" was replaced.")
	}
	if len(lines) > 0 {
		diagnostics.AddWarning(fmt.Sprintf("%s %q changed since the last apply", k.TypeName(), nameOf(state)), strings.Join(lines, "\n"))
	}
}

func asJSON(value any) string {
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return strings.TrimSpace(out.String())
}
