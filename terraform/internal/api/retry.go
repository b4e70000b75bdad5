package api

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/hashicorp/go-retryablehttp"
	"github.com/hashicorp/terraform-plugin-log/tflog"
)

const (
	firstWait = 500 * time.Millisecond
	longWait  = 30 * time.Second
	// How often a call is repeated because its own first attempt has not ended yet, a second or more apart.
	mostHeld = 60
)

// lostError: the call may or may not have had its effect.
type lostError struct {
	call  Call
	cause error
}

func (e *lostError) Error() string {
	return fmt.Sprintf("%s %s got no answer: %v. Is the endpoint right and the control plane up?", e.call.Method, e.call.Path, e.cause)
}

func (e *lostError) Unwrap() error { return e.cause }

// send returns the outcome of the call's last attempt.
func (c *Client) send(call Call, request *retryablehttp.Request) (answer *Answer, err error) {
	held, lost := 0, false
	retrying := &retryablehttp.Client{HTTPClient: c.http, RetryMax: c.config.MaxRetries}
	retrying.CheckRetry = func(ctx context.Context, response *http.Response, failure error) (bool, error) {
		answer, err = outcome(ctx, call, response, failure)
		if problem, refused := errors.AsType[*Problem](err); refused {
			problem.AfterLoss = lost
			lost = lost || problem.Status >= http.StatusInternalServerError
		} else {
			lost = true
		}
		if CodeOf(err) == "idempotency_in_progress" && held < mostHeld {
			// The first attempt still runs, or its server has just died. That ends soon, so it does not count as a failure.
			held++
			retrying.RetryMax++
		}
		return ctx.Err() == nil && worthRepeating(err), nil
	}
	retrying.Backoff = func(_, _ time.Duration, attempt int, response *http.Response) time.Duration {
		if response != nil {
			// The API sends Retry-After also with 409, where the library would not read it.
			response = &http.Response{StatusCode: http.StatusTooManyRequests, Header: response.Header}
		}
		wait := c.config.Spread(retryablehttp.DefaultBackoff(firstWait, longWait, max(0, attempt-held), response))
		tflog.Debug(request.Context(), "repeating a call", map[string]any{
			"method": call.Method, "path": call.Path, "attempt": attempt + 1, "wait_ms": wait.Milliseconds(), "why": CodeOf(err),
		})
		return wait
	}
	// CheckRetry has read and closed each response, and its error says more than the library's.
	_, _ = retrying.Do(request)
	return answer, err
}

// Every POST carries an idempotency key and every change a version, so a repeated call cannot do a thing twice.
func worthRepeating(err error) bool {
	problem, refused := errors.AsType[*Problem](err)
	if !refused {
		_, lost := errors.AsType[*lostError](err)
		return lost
	}
	if problem.Params["billing_configured"] == false {
		return false
	}
	return problem.Status == http.StatusTooManyRequests || problem.Status == http.StatusServiceUnavailable ||
		problem.Code == "idempotency_in_progress" || problem.Code == "operation_in_progress" ||
		(problem.Status >= http.StatusInternalServerError && problem.Retryable)
}

func spread(wait time.Duration) time.Duration { return wait + rand.N(firstWait) }
