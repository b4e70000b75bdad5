package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
)

// Problem is an error answer of the API (RFC 9457).
type Problem struct {
	Status    int            `json:"status"`
	Code      string         `json:"code"`
	Title     string         `json:"title"`
	Detail    string         `json:"detail"`
	RequestID string         `json:"request_id"`
	Retryable bool           `json:"retryable"`
	Params    map[string]any `json:"params"`
	Invalid   []struct {
		Field  string `json:"field"`
		Reason string `json:"reason"`
	} `json:"invalid_parameters"`

	// Method and Path of the call, for the message.
	Method, Path string `json:"-"`
	// AfterLoss: an earlier attempt of the same call got no answer, and may have been what this one ran into.
	AfterLoss bool `json:"-"`
}

// Parameters that help to mend an error, by its code.
var told = map[string][]string{"broker_rejected": {"err_code", "description"}, "has_dependents": {"accounts", "users"},
	"plan_limit_exceeded": {"plan", "limit", "allowed", "used", "requested"}}

// Error says code, text and request id.
func (p *Problem) Error() string {
	var out strings.Builder
	text := p.Detail
	if text == "" {
		text = p.Title
	}
	fmt.Fprintf(&out, "%s (%d %s)", text, p.Status, p.Code)
	for _, field := range p.Invalid {
		fmt.Fprintf(&out, "\n  %s: %s", field.Field, field.Reason)
	}
	for _, key := range told[p.Code] {
		if value, ok := p.Params[key]; ok && value != nil {
			if number, isNumber := value.(float64); isNumber {
				value = strconv.FormatFloat(number, 'f', -1, 64)
			}
			fmt.Fprintf(&out, "\n  %s: %v", key, value)
		}
	}
	fmt.Fprintf(&out, "\n  call: %s %s", p.Method, p.Path)
	if p.RequestID != "" {
		fmt.Fprintf(&out, "\n  request id: %s", p.RequestID)
	}
	return out.String()
}

// Number gives a numeric parameter, or 0.
func (p *Problem) Number(param string) int {
	number, _ := p.Params[param].(float64)
	return int(number)
}

// Fields lists the top-level fields of the request that were refused.
func (p *Problem) Fields() []string {
	var fields []string
	for _, invalid := range p.Invalid {
		field, _, _ := strings.Cut(strings.ReplaceAll(invalid.Field, "[", "."), ".")
		fields = append(fields, field)
	}
	return fields
}

// CodeOf gives the API's code of an error, or "" for another error.
func CodeOf(err error) string {
	var problem *Problem
	if errors.As(err, &problem) {
		return problem.Code
	}
	return ""
}

// AfterLoss tells whether an earlier attempt of the call that failed got no answer, so that it may have had its effect.
func AfterLoss(err error) bool {
	var problem *Problem
	return errors.As(err, &problem) && problem.AfterLoss
}

// IsGone tells whether the API says that the object does not exist or is in the trash. A proxy's 404 does not count.
func IsGone(err error) bool { return CodeOf(err) == "not_found" || IsInTrash(err) }

// IsInTrash tells whether the object was deleted and can be restored.
func IsInTrash(err error) bool { return CodeOf(err) == "deleted_recoverable" }

func problemOf(method, path string, status int, header http.Header, body []byte) *Problem {
	problem := &Problem{}
	// A gateway may use the code not_found too. The API's problem also repeats the status.
	if json.Unmarshal(body, problem) != nil || problem.Code == "" || (IsGone(problem) && problem.Status != status) {
		problem = &Problem{Code: "no_code", Detail: "The endpoint answered something that is not of the Penstock API; check `endpoint`."}
		problem.Retryable = status >= http.StatusBadGateway
	}
	problem.Status, problem.Method, problem.Path = status, method, path
	if problem.RequestID == "" {
		problem.RequestID = header.Get("X-Request-Id")
	}
	return problem
}
