package contract

import (
	"net/http"
	"slices"
	"strings"
)

// Addresses of the objects that an organisation has from the start.
const (
	SubscriptionPath = "/v1/orgs/" + OrganizationID + "/subscription"
	ProfilePath      = "/v1/orgs/" + OrganizationID + "/billing-profile"
)

// The public plans, cheapest first.
var planKeys = []string{"free", "developer", "pro"}

func (s *Server) filled(schema string, fields map[string]any) map[string]any {
	out := s.doc.SynthObject(s.doc.Schema(schema))
	for name, value := range fields {
		out[name] = value
	}
	return out
}

func (s *Server) plan(key string) map[string]any {
	return s.filled("Plan", map[string]any{"key": key, "currency": "USD", "default": key == planKeys[0],
		"price": float64(2900 * slices.Index(planKeys, key)), "limits": map[string]any{"storage_bytes": float64(15 << 30)}})
}

func (s *Server) seedBilling() {
	s.put(SubscriptionPath, &record{schema: "Subscription", version: 1, body: s.filled("Subscription", map[string]any{"plan": s.plan(planKeys[0]), "etag": `"v1"`})})
	s.put(ProfilePath, &record{schema: "BillingProfile", version: 1, body: s.filled("BillingProfile", map[string]any{"currency": "USD", "etag": `"v1"`})})
}

// AssignPlan puts the organisation on a plan at once, as staff or the end of a month do.
func (s *Server) AssignPlan(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := s.objects[SubscriptionPath]
	found.body["plan"], found.body["scheduled"] = s.plan(key), nil
	s.bump(found)
}

// billing answers the operations of billing that are more than keeping objects.
func (s *Server) billing(x *exchange) (int, map[string]any, bool) {
	switch x.op.answers["200"] {
	case "PlanList":
		var all []any
		for _, key := range planKeys {
			all = append(all, s.plan(key))
		}
		return 200, map[string]any{"data": all}, true
	case "SubscriptionPreview":
		key := x.query.Get("plan")
		if !slices.Contains(planKeys, key) {
			return 422, s.problem(422, "validation_failed", "There is no plan "+key), true
		}
		return 200, s.filled("SubscriptionPreview", map[string]any{"plan": key, "kind": s.changeTo(key), "currency": "USD", "total": float64(1450)}), true
	case "Limits":
		storage := s.filled("Limit", map[string]any{"name": "storage_bytes", "allowed": float64(15 << 30), "used": float64(10 << 30), "remaining": float64(5 << 30)})
		return 200, s.filled("Limits", map[string]any{"plan": s.filled("PlanRef", map[string]any{"key": planKeys[0]}), "limits": []any{storage}}), true
	case "Usage":
		series := s.filled("UsageSeries", map[string]any{"meter": x.query.Get("meter"), "total": "36893488147419103232"})
		return 200, s.filled("Usage", map[string]any{"series": []any{series}}), true
	case "UsageSummary":
		return 200, s.filled("UsageSummary", map[string]any{"period": "2026-12", "currency": "JPY", "month_to_date": float64(4350)}), true
	case "Subscription", "BillingProfile", "Budget":
		if x.op.method == http.MethodPut {
			status, body := s.replace(x)
			return status, body, true
		}
	}
	return 0, nil, false
}

func (s *Server) changeTo(key string) string {
	present := text(object(s.objects[SubscriptionPath].body["plan"])["key"])
	switch rank := slices.Index(planKeys, present); {
	case key == present:
		return "none"
	case rank >= 0 && slices.Index(planKeys, key) > rank:
		return "upgrade"
	}
	return "downgrade"
}

// replace is a PUT: what the body leaves out is as in a new object.
func (s *Server) replace(x *exchange) (int, map[string]any) {
	found, ok := s.objects[x.path]
	if !ok {
		return 404, s.problem(404, "not_found", "There is no "+x.path)
	}
	if status, problem := s.precondition(x, found); problem != nil {
		return status, problem
	}
	defer s.bump(found)
	if found.schema == "Subscription" {
		key := text(x.body["plan"])
		if found.body["scheduled"] = nil; s.changeTo(key) == "downgrade" {
			found.body["scheduled"] = s.filled("ScheduledChange", map[string]any{"plan": key})
		} else {
			found.body["plan"] = s.plan(key)
		}
		return 200, found.body
	}
	fresh := s.filled(found.schema, s.defaults(found.schema, x))
	for field := range s.doc.Fields(x.op.request) {
		if value := x.body[field]; value != nil {
			found.body[field] = value
		} else if field != "currency" {
			found.body[field] = fresh[field]
		}
	}
	if country, ok := found.body["country"].(string); ok {
		found.body["country"] = strings.ToUpper(country)
	}
	return 200, found.body
}
