package contract

import (
	"net/http"
	"strings"
)

// Addresses of the organisation's sign-in settings.
const (
	SSOPath          = "/v1/orgs/" + OrganizationID + "/sso"
	SignInPolicyPath = "/v1/orgs/" + OrganizationID + "/sign-in-policy"
)

func (s *Server) seedSignIn() {
	s.put(SSOPath, &record{schema: "Sso", version: 1, body: map[string]any{"configured": false, "issuer": nil, "client_id": nil, "required_domain": nil, "suspended_reason": nil,
		"redirect_uri": "https://id.example.com/endpoint", "sign_in_url": "https://console.example.com/sso/" + OrganizationID, "etag": `"v1"`}})
	s.put(SignInPolicyPath, &record{schema: "SignInPolicy", version: 1, body: map[string]any{"require_sso": false, "require_second_factor": false, "etag": `"v1"`}})
}

// signIn answers the changes of the provider and of the policy.
func (s *Server) signIn(x *exchange) (int, map[string]any, bool) {
	if x.op.method == http.MethodGet || (x.path != SSOPath && x.path != SignInPolicyPath) {
		return 0, nil, false
	}
	status, body := s.precondition(x, s.objects[x.path])
	switch {
	case body != nil:
	case x.path == SSOPath:
		status, body = s.changeSSO(x)
	default:
		status, body = s.changeSignInPolicy(x)
	}
	return status, body, true
}

func (s *Server) changeSSO(x *exchange) (int, map[string]any) {
	found := s.objects[SSOPath]
	var issuer any
	if x.op.method == http.MethodPut {
		// Every discovery document here spells its issuer with a final slash.
		typed := strings.TrimSuffix(strings.TrimSpace(text(x.body["issuer"])), "/.well-known/openid-configuration")
		issuer = strings.TrimSuffix(typed, "/") + "/"
	}
	if issuer != found.body["issuer"] && s.objects[SignInPolicyPath].body["require_sso"] == true {
		return 409, s.problem(409, "has_dependents", "Single sign-on is required.")
	}
	if issuer != nil && x.body["client_secret"] == nil && (issuer != found.body["issuer"] || x.body["client_id"] != found.body["client_id"]) {
		return 422, s.problem(422, "validation_failed", "A new issuer or client needs its secret.")
	}
	if domain := x.body["required_domain"]; domain == "" {
		found.body["required_domain"] = nil
	} else if domain != nil || issuer != found.body["issuer"] {
		found.body["required_domain"] = domain
	}
	found.body["configured"], found.body["issuer"], found.body["client_id"] = issuer != nil, issuer, x.body["client_id"]
	s.bump(found)
	if issuer == nil {
		return 204, nil
	}
	return 200, found.body
}

func (s *Server) changeSignInPolicy(x *exchange) (int, map[string]any) {
	if x.body["require_sso"] == true && s.objects[SSOPath].body["configured"] != true {
		return 422, s.problem(422, "validation_failed", "Set a provider first.")
	}
	found := s.objects[SignInPolicyPath]
	found.body["require_sso"], found.body["require_second_factor"] = x.body["require_sso"], x.body["require_second_factor"]
	s.bump(found)
	return 200, found.body
}
