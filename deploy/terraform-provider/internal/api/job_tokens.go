package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
)

const githubAttempts = 3

// jobTokens says where a CI job's ID tokens come from.
type jobTokens struct {
	// Known to all commands of this job, and to no other job.
	secret string
	// Each call of fetch returns a new token.
	isRenewable bool
	fetch       func(context.Context) (string, error)
}

// jobTokensOf reads a setting that is an ID token or the word "github". The audience is the server's address. The server
// must not choose it, or it could ask for another service's token.
func jobTokensOf(setting, audience string) (jobTokens, error) {
	if setting != "github" {
		if strings.Count(setting, ".") != 2 {
			return jobTokens{}, errors.New(`QUORATE_ID_TOKEN or id_token is neither an ID token nor "github". On GitLab, declare QUORATE_ID_TOKEN under id_tokens. An API token belongs in QUORATE_TOKEN.`)
		}
		return jobTokens{secret: setting, fetch: func(context.Context) (string, error) { return setting, nil }}, nil
	}
	secret := os.Getenv("ACTIONS_ID_TOKEN_REQUEST_TOKEN")
	address, err := url.Parse(os.Getenv("ACTIONS_ID_TOKEN_REQUEST_URL"))
	if err != nil || address.Host == "" || secret == "" {
		return jobTokens{}, errors.New(`GitHub Actions gives this job no ID token. Add "id-token: write" to the permissions of the job. A pull request from a fork cannot have it.`)
	}
	query := address.Query()
	query.Set("audience", audience)
	address.RawQuery = query.Encode()
	fetch := func(ctx context.Context) (string, error) {
		for attempt := 1; ; attempt++ {
			token, err := askGitHub(ctx, address.String(), secret)
			if err == nil || attempt == githubAttempts || Sleep(ctx, firstBackoff<<(attempt-1)) != nil {
				return token, err
			}
		}
	}
	return jobTokens{secret, true, fetch}, nil
}

func askGitHub(ctx context.Context, address, secret string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return "", err
	}
	request.Header.Set("Authorization", "Bearer "+secret)
	request.Header.Set("Accept", "application/json")
	response, err := httpClient.Do(request)
	if err != nil {
		return "", fmt.Errorf("GitHub Actions did not return an ID token: %w", err)
	}
	defer response.Body.Close()
	var answer struct{ Value string }
	if response.StatusCode != http.StatusOK || json.NewDecoder(response.Body).Decode(&answer) != nil || answer.Value == "" {
		return "", fmt.Errorf("GitHub Actions answered with %s and no ID token. Run the job again.", response.Status)
	}
	return answer.Value, nil
}
