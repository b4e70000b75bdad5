package catalog

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// MqttDevice is a user that connects over MQTT with a password.
var MqttDevice = &engine.Kind{
	Name: "mqtt_device",
	Doc: "An MQTT login that is limited to its topics. Set `store_in_state` to get its `short_password` and `password`. A change of topics keeps both. To keep them out of the state, " +
		"use the `short_password` or `jwt` of the ephemeral resource `penstock_credential`, with this `id` as its `user`. An account's first device needs an admin, " +
		"because it creates the group `mqtt-devices` and turns `bearer_tokens_allowed` on. Destroying a device revokes its passwords.",
	Collection:   "/v1/accounts/{account}/mqtt/devices",
	Item:         "/v1/mqtt-devices/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "MqttDeviceCreate", PatchSchema: "MqttDevicePatch", ObjectSchema: "MqttDevice",
	Example:  "such as acme/prod/orders/press-7",
	Validate: validateDevice,
	Plan:     planDevice,
	Create:   createDevice,
	Change:   changeDevice,
	Finish:   finishDevice,
	Attrs: append([]kind.Attr{
		id("`usr_…`: a device is a user"),
		account(kind.Replaced, "device"),
		{Name: "name", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.UserName, Doc: "Name, unique among the account's users"},
		topicFilters("publish", "Topic filters that it may publish to; empty: none"),
		topicFilters("subscribe", "Topic filters that it may subscribe to; empty: none"),
		{Name: "ttl", Type: kind.Duration, Mode: kind.Optional, Local: true, Min: int64(time.Minute), Max: int64(8760 * time.Hour), Doc: "Life of the password; default: a year. A change rotates it"},
		{Name: "password", Type: kind.String, Mode: kind.Computed, Local: true, Sensitive: true, Doc: "The MQTT password as a JWT, for any user name; null unless store_in_state is set"},
		{Name: "short_password", Type: kind.String, Mode: kind.Computed, Local: true, Sensitive: true, Doc: "26 characters that work like `password`; null unless store_in_state is set. A device from before release 0.4 gets one at its next rotation"},
		{Name: "issued_at", Type: kind.Time, Mode: kind.Computed, Local: true, Doc: "When the device was created, or when Terraform last rotated its password"},
		volatile(computed("expires_at", kind.Time, "When its newest password ends. Set rotate_after to renew it before then")),
		createdAt(),
		timeouts(),
	}, deviceRotationAttrs()...),
}

func topicFilters(name, doc string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.Set, Mode: kind.Follow, Check: check.DeviceTopic, Doc: doc}
}

func deviceRotationAttrs() []kind.Attr {
	attrs := rotationAttrs("password", 720*time.Hour)
	for i := range attrs {
		attrs[i].Doc = strings.Replace(attrs[i].Doc, "of the same name", "`penstock_credential`", 1)
	}
	return attrs
}

func validateDevice(config kind.Values) []engine.Fault {
	for _, name := range []string{"publish", "subscribe"} {
		if filters, _ := config[name].([]any); len(filters) > 0 || kind.IsUnknown(config[name]) {
			return nil
		}
	}
	return []engine.Fault{{Attr: "publish", Text: "Give at least one topic filter in publish or subscribe."}}
}

func planDevice(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	if step.State != nil {
		if due := deviceDue(step.Config, step.State, step.Plan, env.Time()); due.why != "" {
			open(step, "password", "short_password", "issued_at", "expires_at")
			due.announce(step, "disconnected")
		} else {
			step.Drift = checkStoredPassword(ctx, env, step.State)
		}
	}
	if kind.IsUnknown(step.Plan["store_in_state"]) {
		open(step, "password", "short_password")
	}
	if !mayStore(step.Plan) {
		step.Plan["password"], step.Plan["short_password"] = nil, nil
	}
	return nil
}

func deviceDue(config, state, plan kind.Values, now time.Time) rotation {
	return dueFor(config, state, plan, now, "issued_at", "password", "ttl")
}

// checkStoredPassword warns of a password in the state that has ended or is about to be revoked. It plans no
// rotation, because that would revoke the newer password, which the device may already use.
func checkStoredPassword(ctx context.Context, env *engine.Env, state kind.Values) string {
	jti := jwtClaim(textOf(state, "password"), "jti")
	if jti == "" || env.Ready() != nil {
		return ""
	}
	subject := fmt.Sprintf("The password of device %s in the state", textOf(state, "name"))
	const remedy = " To store a new one, change a value in keepers. That ends the device's other passwords, at once unless overlap is set."
	for issuance, err := range env.Client.Pages(ctx, "/v1/users/"+textOf(state, "id")+"/issuances", nil) {
		switch {
		case err != nil:
			return fmt.Sprintf("%s could not be checked: %v", subject, err)
		case api.Text(issuance, "jti") != jti:
			continue
		case api.Text(issuance, "state") == "expired":
			return subject + " has expired." + remedy
		case isVoid(issuance):
			return subject + " was rotated or revoked outside Terraform and no longer works." + remedy
		case api.Text(issuance, "revoke_at") != "":
			return subject + " was rotated outside Terraform and stops working at " + api.Text(issuance, "revoke_at") + "." + remedy
		case signedWithOldKey(ctx, env, textOf(state, "password"), issuance):
			return subject + " was signed with a key that has been rotated, and stops working when the overlap ends." + remedy
		default:
			return ""
		}
	}
	return subject + " is not among those issued to it." + remedy
}

func createDevice(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, _ api.Object) (*api.Answer, error) {
	path, err := engine.Expand(k.Collection, plan)
	if err != nil {
		return nil, err
	}
	body, err := kind.Body([]kind.Attr{{Name: "name"}, {Name: "publish", Type: kind.Set}, {Name: "subscribe", Type: kind.Set}, {Name: "ttl", Type: kind.Duration}}, plan)
	if err != nil {
		return nil, err
	}
	answer, err := engine.MakeDevice(ctx, env, path, body)
	if err != nil {
		return nil, k.ExplainExisting(err, plan)
	}
	device, _ := answer.Body["device"].(api.Object)
	answer.Body = with(with(device, "password", answer.Body["password"]), "short_password", answer.Body["short_password"])
	return answer, nil
}

// changeDevice rotates last, so that a failed call cannot lose the new password.
func changeDevice(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	var device *api.Answer
	var err error
	if len(patch) > 0 {
		device, err = k.PatchItem(ctx, env, state, patch, etag)
	} else {
		device, err = k.Load(ctx, env, state)
	}
	if err != nil || !kind.IsUnknown(plan["issued_at"]) {
		return device, err
	}
	due := deviceDue(knownOf(plan), state, plan, env.Time())
	issued, err := issue(ctx, env, "/v1/users/{id}/actions/rotate", state, due.withOverlap(plan), true)
	if err != nil {
		return nil, err
	}
	device.Body["password"], device.Body["issued_at"], device.Body["expires_at"] = issued.Body["jwt"], issued.Body["issued_at"], issued.Body["expires_at"]
	device.Body["short_password"] = issued.Body["short_password"]
	return device, nil
}

func finishDevice(values kind.Values, object api.Object) {
	if at := api.Text(object, "issued_at"); at != "" {
		values["issued_at"] = at
	} else if !known(values, "issued_at") {
		values["issued_at"] = values["created_at"]
	}
	if password := api.Text(object, "password"); values["store_in_state"] != true {
		values["password"], values["short_password"] = nil, nil
	} else if password != "" {
		values["password"], values["short_password"] = password, object["short_password"]
	}
}
