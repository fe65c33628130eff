package api

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

type answer struct {
	status      int
	contentType string
	body        string
}

func problem(code string, isRetryable bool) answer {
	body := fmt.Sprintf(`{"code": %q, "title": "Refused", "retryable": %t, "retryAfterMs": 1}`, code, isRetryable)
	return answer{http.StatusConflict, "application/problem+json", body}
}

func TestRetries(t *testing.T) {
	created := answer{http.StatusCreated, "application/json", `{"name": "ci"}`}
	for title, c := range map[string]struct {
		answers []answer
		// Empty for success.
		wantError    string
		wantRequests int
	}{
		"a retryable problem is retried":      {[]answer{problem("BUSY", true), created}, "", 2},
		"a proxy's 502 is retried":            {[]answer{{http.StatusBadGateway, "text/html", "<p>"}, created}, "", 2},
		"a proxy's 429 in JSON is retried":    {[]answer{{http.StatusTooManyRequests, "application/json", `{"code": "Slow"}`}, created}, "", 2},
		"a lasting problem ends the retries":  {[]answer{problem("BUSY", true)}, "BUSY", attempts},
		"a refusal is not retried":            {[]answer{problem("TAKEN", false), created}, "TAKEN", 1},
		"a web page is reported, not decoded": {[]answer{{http.StatusOK, "text/html", "<p>"}}, "check that the endpoint", 1},
		"a redirect is not followed":          {[]answer{{http.StatusFound, "text/html", ""}, created}, "302", 1},
	} {
		t.Run(title, func(t *testing.T) {
			var requests []string
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				next := c.answers[min(len(requests), len(c.answers)-1)]
				requests = append(requests, fmt.Sprintf("%s %s %s", r.Header.Get("Authorization"), r.Header.Get("Idempotency-Key"), body))
				w.Header().Set("Content-Type", next.contentType)
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(next.status)
				io.WriteString(w, next.body)
			}))
			defer server.Close()
			client, err := Connect(server.URL, "secret")
			if err != nil {
				t.Fatal(err)
			}

			_, err = client.CreateTokenWithResponse(t.Context(), "demo",
				&CreateTokenParams{IdempotencyKey: new("key")}, CreateTokenJSONRequestBody{Name: "ci", Role: "viewer"})

			if (err == nil) != (c.wantError == "") || !strings.Contains(fmt.Sprint(err), c.wantError) {
				t.Errorf("got error %v, want %q", err, c.wantError)
			}
			if len(requests) != c.wantRequests {
				t.Errorf("got %d requests, want %d", len(requests), c.wantRequests)
			}
			for _, request := range requests {
				if want := `Bearer secret key {"name":"ci","role":"viewer"}`; request != want {
					t.Errorf("got request %s, want %s", request, want)
				}
			}
		})
	}
}

func TestLongRetryAfterReportsAnUnavailableServerAtOnce(t *testing.T) {
	date := time.Now().Add(time.Hour).UTC().Format(http.TimeFormat)
	for status, retryAfter := range map[int]string{429: "31", 502: "3600", 503: date, 504: date} {
		requests := 0
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests++
			w.Header().Set("Retry-After", retryAfter)
			w.WriteHeader(status)
		}))
		client, err := Connect(server.URL, "secret")
		if err != nil {
			t.Fatal(err)
		}

		_, err = client.WhoAmIWithResponse(t.Context(), nil)

		server.Close()
		if requests != 1 || !strings.Contains(fmt.Sprint(err), "The server is unavailable") {
			t.Errorf("status %d: got %d requests and error %v", status, requests, err)
		}
	}
}

func TestOnlyAnUnknownRequestToAnotherReleaseNamesBothVersions(t *testing.T) {
	Version = "1.2.0"
	for _, c := range []struct {
		server, code, violation string
		wantVersions            bool
	}{
		{"1.1.0", "ROUTE_NOT_FOUND", "", true},
		{"1.1.0", "REQUEST_INVALID", "FIELD_UNKNOWN", true},
		{"1.1.0", "REQUEST_INVALID", "FIELD_INVALID", false},
		{"1.1.0", "CLUSTER_NOT_FOUND", "", false},
		{"1.2.0", "ROUTE_NOT_FOUND", "", false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Quorate-Version", c.server)
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprintf(w, `{"code": %q, "title": "Refused", "errors": [{"code": %q}]}`, c.code, c.violation)
		}))
		client, err := Connect(server.URL, "secret")
		if err != nil {
			t.Fatal(err)
		}

		_, err = client.WhoAmIWithResponse(t.Context(), nil)

		server.Close()
		namesVersions := strings.Contains(fmt.Sprint(err), "provider is version 1.2.0, but the server is version "+c.server)
		if namesVersions != c.wantVersions || !HasCode(err, c.code) {
			t.Errorf("%+v: got error %v", c, err)
		}
	}
}
