package catalog

import (
	"regexp"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// parentAt selects the objects that have the parent's id in a field.
func parentAt(field ...string) func(kind.Values, api.Object) bool {
	return func(parent kind.Values, object api.Object) bool { return at(object, field...) == parent["id"] }
}

// inForce leaves out the objects of which only a record is left, and credentials that a rotation has replaced.
func inForce(_ kind.Values, object api.Object) bool {
	return object["revoke_at"] == nil && !slices.Contains([]string{"revoked", "expired", "declined", "failed"}, api.Text(object, "state"))
}

func notDefaultQueue(_ kind.Values, object api.Object) bool {
	return object[defaultSize] == false || object["queue_discard"] == "new"
}

var builtInGroup = regexp.MustCompile(`^(default|(edge-sites|mqtt-devices)(-\d+)?)$`)

// isSiteOrDevice recognises the user of an edge site or MQTT device by the group that the API creates for those.
func isSiteOrDevice(user api.Object) bool {
	group := api.Text(user, "signing_key_group_name")
	return group != "default" && builtInGroup.MatchString(group)
}

// notBuiltIn leaves out the signing key groups that the API creates by itself.
func notBuiltIn(_ kind.Values, object api.Object) bool {
	return !builtInGroup.MatchString(api.Text(object, "name"))
}
