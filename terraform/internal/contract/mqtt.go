package contract

import "net/http"

// mqtt answers the creation of a device, and stores an account's default settings at their first use.
func (s *Server) mqtt(x *exchange) (int, map[string]any, bool) {
	if x.op.template == "/v1/accounts/{account}/mqtt" && s.missing(x.path) && !s.missing("/v1/accounts/"+x.params["account"]) {
		defaults := map[string]any{"queue_max_bytes": 256 << 20, "queue_size_is_default": true, "queue_discard": "old", "etag": `"v1"`}
		s.put(x.path, &record{schema: "MqttStatus", version: 1, body: merge(s.doc.SynthObject(s.doc.Schema("MqttStatus")), defaults)})
	}
	if size, given := x.body["queue_max_bytes"]; given {
		x.body["queue_size_is_default"] = size == nil
		if size == nil {
			// Stands for an account whose limits have changed since the last read.
			x.body["queue_max_bytes"] = 128 << 20
		}
	}
	if x.op.template != "/v1/accounts/{account}/mqtt/devices" || x.op.method != http.MethodPost {
		return 0, nil, false
	}
	user := s.doc.SynthObject(s.doc.Schema("User"))
	user["account_id"], user["name"] = x.params["account"], x.body["name"]
	s.put("/v1/users/"+text(user["id"]), &record{schema: "User", body: user, version: 1})
	device := merge(s.doc.SynthObject(s.doc.Schema("MqttDevice")), x.body)
	device["id"], device["account_id"], device["etag"] = user["id"], user["account_id"], `"v1"`
	s.put("/v1/mqtt-devices/"+text(user["id"]), &record{collection: x.path, schema: "MqttDevice", body: device, version: 1})
	result := s.doc.SynthObject(s.doc.Schema("MqttDeviceResult"))
	result["device"], result["password"], result["short_password"], result["code"] = device, s.secret(), s.secret(), nil
	return 201, result, true
}
