package api

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

const (
	attempts       = 6
	firstBackoff   = 500 * time.Millisecond
	requestTimeout = 2 * time.Minute
)

var httpClient = &http.Client{
	Timeout: requestTimeout,
	// Following a redirect would turn a POST into a GET.
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Connect returns a client whose calls return an error unless they succeed. A refusal is a *Problem.
func Connect(endpoint, token string) (*ClientWithResponses, error) {
	fixed := func(context.Context) (string, error) { return token, nil }
	return NewClientWithResponses(endpoint, WithHTTPClient(transport{fixed}))
}

// NewIdempotencyKey makes a request that creates something safe to retry.
func NewIdempotencyKey() *string {
	return new(rand.Text())
}

// Sleep waits for the duration, or until the context ends.
func Sleep(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(duration):
		return nil
	}
}

var errNotTheAPI = errors.New("check that the endpoint is the URL of a Quorate installation")

// transport authenticates requests, and retries them after network errors, a busy proxy's answers and retryable problems.
type transport struct {
	token func(context.Context) (string, error)
}

func (t transport) Do(request *http.Request) (*http.Response, error) {
	token, err := t.token(request.Context())
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("User-Agent", "terraform-provider-quorate")
	request.Header.Set("X-Quorate-Writer", "terraform")
	var waitedForProxy time.Duration
	for attempt := 1; ; attempt++ {
		response, err := t.send(request)
		if err == nil || attempt == attempts || IsRefusal(err) || errors.Is(err, errNotTheAPI) {
			return response, err
		}
		delay := firstBackoff << (attempt - 1)
		if problem, ok := errors.AsType[*Problem](err); ok && problem.RetryAfterMs != nil {
			delay = time.Duration(*problem.RetryAfterMs) * time.Millisecond
		}
		if busy, ok := errors.AsType[*busyProxy](err); ok {
			delay = max(delay, busy.retryAfter)
			if waitedForProxy += delay; waitedForProxy > longestProxyWait {
				return nil, err
			}
		}
		if delay > requestTimeout || Sleep(request.Context(), delay) != nil {
			return nil, err
		}
		if request.GetBody != nil {
			if request.Body, err = request.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

func (t transport) send(request *http.Request) (*http.Response, error) {
	response, err := httpClient.Do(request)
	if err != nil {
		return nil, err
	}
	isJSON := strings.Contains(response.Header.Get("Content-Type"), "json")
	if response.StatusCode == http.StatusNoContent || (response.StatusCode < 300 && isJSON) {
		return response, nil
	}
	defer response.Body.Close()
	var problem Problem
	if json.NewDecoder(response.Body).Decode(&problem) == nil && problem.Code != "" && problem.Title != "" {
		if problem.isUnknownToServer() {
			return nil, Mismatch(response, &problem)
		}
		return nil, &problem
	}
	if busy := asBusyProxy(response); busy != nil {
		return nil, busy
	}
	err = fmt.Errorf("%s answered %s", request.URL.Redacted(), response.Status)
	if response.StatusCode < 500 {
		err = fmt.Errorf("%w: %w", err, errNotTheAPI)
	}
	return nil, err
}
