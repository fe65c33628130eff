package api

import (
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// longestProxyWait limits the sum of the pauses for one request.
const longestProxyWait = 30 * time.Second

// busyProxy is the answer of a reverse proxy while the server behind it restarts or is overloaded.
type busyProxy struct {
	status     string
	retryAfter time.Duration
}

func (b *busyProxy) Error() string {
	return fmt.Sprintf("The server is unavailable: a proxy in front of it answered %s. Try again later.", b.status)
}

// asBusyProxy returns nil for a response with any other status.
func asBusyProxy(response *http.Response) *busyProxy {
	switch response.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return &busyProxy{response.Status, parseRetryAfter(response.Header.Get("Retry-After"))}
	}
	return nil
}

// parseRetryAfter reads seconds or a date. Any other text asks for no pause.
func parseRetryAfter(text string) time.Duration {
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(text); err == nil {
		// The limit keeps a sum of pauses from overflowing.
		return min(time.Until(date), time.Hour)
	}
	return 0
}
