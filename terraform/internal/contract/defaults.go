package contract

import (
	"fmt"
	"strings"
)

// defaults are what the real server fills in where the document does not say a value.
func (s *Server) defaults(schema string, x *exchange) map[string]any {
	switch schema {
	case "Stream":
		return map[string]any{"subjects": []any{x.body["name"]}, "num_replicas": float64(1), "duplicate_window": "2m", "compression": "none",
			"metadata": map[string]any{"_nats.ver": "2.15.4"}, "deletion_protection": false}
	case "Consumer":
		return map[string]any{"durable_name": x.body["name"], "ack_wait": "30s", "max_deliver": float64(-1), "max_ack_pending": float64(1000),
			"metadata": map[string]any{"_nats.ver": "2.15.4"}}
	case "KvBucket":
		return map[string]any{"num_replicas": float64(1), "history": float64(1), "stream_name": "KV_" + text(x.body["name"])}
	case "ObjectBucket":
		return map[string]any{"num_replicas": float64(1), "stream_name": "OBJ_" + text(x.body["name"])}
	case "Account":
		limits := s.doc.SynthObject(s.doc.Schema("AccountLimits"))
		limits["jetstream"] = s.unlimited()
		return map[string]any{"limits": limits, "home_region": "default", "regions": []any{"default"}, "rate_limits": noRates(), "public_key": "AAHZZFBCKGVVZX2Q5AV4QCH7TIFJ24OKOTU4DPRBTG5Y4RM5WXJCY5SN"}
	case "SigningKeyGroup":
		if x.body["public_key"] != nil {
			return map[string]any{"key_holder": "tenant"}
		}
		return map[string]any{"key_holder": "service", "public_key": "AAHZZFBCKGVVZX2Q5AV4QCH7TIFJ24OKOTU4DPRBTG5Y4RM5WXJCY5SN"}
	case "User":
		return map[string]any{"rate_limits": noRates()}
	case "Budget":
		return map[string]any{"id": fmt.Sprintf("bud_%032x", len(s.calls)), "currency": "USD", "thresholds": []any{float64(50), float64(80), float64(100)}}
	case "StreamShare":
		return map[string]any{"external": map[string]any{"api": "$JS.SHARE.x.API", "deliver": "$SHARE.x.DELIVER"}}
	case "NotificationChannel":
		return map[string]any{"enabled": true, "confirmed": true}
	case "AlertRule":
		return map[string]any{"enabled": true, "operator": "above", "duration": "0s", "findings": []any{}, "channel_ids": []any{}}
	case "Export":
		return map[string]any{"token_required": true}
	}
	return nil
}

// unlimited are the limits of streams where nobody set any.
func (s *Server) unlimited() map[string]any {
	out := s.doc.SynthObject(s.doc.Schema("JetStreamLimits"))
	for field, value := range out {
		if _, number := value.(float64); number {
			out[field] = float64(-1)
		}
	}
	return out
}

// complete brings fields in line that depend on each other.
func (s *Server) complete(schema string, body map[string]any) {
	switch schema {
	case "Account":
		// A merge patch cannot say null.
		if limits := object(body["limits"]); limits["tiers"] == nil {
			limits["tiers"] = nil
		}
	case "RoleAssignment":
		body["principal"] = map[string]any{"kind": "service_account", "id": body["principal_id"], "name": "ci"}
		if strings.HasPrefix(fmt.Sprint(body["principal_id"]), "usrp_") {
			body["principal"] = map[string]any{"kind": "user", "id": body["principal_id"], "name": "ann@example.com"}
		}
		delete(body, "principal_id")
	case "Share", "StreamShare":
		body["state"], body["decided_at"] = "accepted", body["created_at"]
		if body["target_public_key"] == "" {
			body["target_public_key"] = "AAHZZFBCKGVVZX2Q5AV4QCH7TIFJ24OKOTU4DPRBTG5Y4RM5WXJCY5SN"
		}
		delete(body, "auto_accept")
	case "Import":
		if body["remote_public_key"] == "" {
			body["remote_public_key"] = "AAHZZFBCKGVVZX2Q5AV4QCH7TIFJ24OKOTU4DPRBTG5Y4RM5WXJCY5SN"
		}
		body["activation"] = "share"
		delete(body, "activation_token")
	}
}

// noRates are the rate limits of an account or a user that sets none.
func noRates() map[string]any {
	return map[string]any{"messages": float64(-1), "bytes": float64(-1), "api_calls": float64(-1), "connects": float64(-1)}
}

func text(value any) string {
	out, _ := value.(string)
	return out
}
