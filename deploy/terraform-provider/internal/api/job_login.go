package api

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"
)

// A job that can get another token renews its login this long before the end, so a new connection has most of the hour.
const renewBefore = 50 * time.Minute

// A login with more time left than this stays in use if it cannot be renewed now.
const lastMinutes = 10 * time.Minute

// jobLogin logs a CI job in with its ID token. All of the job's commands share the login.
type jobLogin struct {
	anonymous *ClientWithResponses
	tenant    string
	tokens    jobTokens
	folder    jobFolder
	lock      sync.Mutex
	// When this process last logged in. A runner whose clock is far ahead must not do so for every request.
	loggedInAt time.Time
}

// ConnectJob is like Connect, for a job whose setting is an ID token or the word "github".
func ConnectJob(endpoint, tenant, setting string) (*ClientWithResponses, error) {
	endpoint, err := normalEndpoint(endpoint)
	if err != nil {
		return nil, err
	}
	job := &jobLogin{tenant: tenant}
	if job.tokens, err = jobTokensOf(setting, endpoint); err != nil {
		return nil, err
	}
	if job.folder, err = openJobFolder(endpoint, tenant, job.tokens.secret); err != nil {
		return nil, cannotSave(err)
	}
	if job.anonymous, err = Connect(endpoint, ""); err != nil {
		return nil, err
	}
	return NewClientWithResponses(endpoint, WithHTTPClient(transport{job.token}))
}

// normalEndpoint spells the address as the CLI does, because it names the job's folder and is the token's audience.
func normalEndpoint(endpoint string) (string, error) {
	address, err := url.Parse(endpoint)
	if err != nil {
		return "", err
	}
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[address.Scheme]
	address.Host = strings.TrimSuffix(strings.ToLower(address.Host), defaultPort)
	return strings.TrimRight(address.String(), "/"), nil
}

func (j *jobLogin) token(ctx context.Context) (string, error) {
	j.lock.Lock()
	defer j.lock.Unlock()
	saved := j.folder.readLogin()
	left := time.Until(saved.ExpiresAt)
	switch {
	case left > renewBefore, left > 0 && !j.tokens.isRenewable, saved.Token != "" && time.Since(j.loggedInAt) < lastMinutes:
		return saved.Token, nil
	case saved.Token != "" && !j.tokens.isRenewable:
		return "", fmt.Errorf("The job's login ended at %s. A login lasts an hour, and an ID token gives only one. Split the job, or give it a second token.", saved.ExpiresAt.Format(time.RFC3339))
	}
	token, err := j.renew(ctx, saved)
	if err != nil && left > lastMinutes && !IsRefusal(err) {
		token, err = saved.Token, nil
	}
	if err == nil {
		j.loggedInAt = time.Now()
	}
	return token, err
}

// renew extends the saved login, whose open connections then stay. If there is none or it has ended, it creates another.
func (j *jobLogin) renew(ctx context.Context, saved savedLogin) (string, error) {
	if saved.Key != "" {
		if token, err := j.exchange(ctx, saved.Key); !HasCode(err, "JOB_TOKEN_USED") {
			return token, err
		}
	}
	key, err := j.folder.keyAfter(saved)
	if err != nil {
		return "", cannotSave(err)
	}
	return j.exchange(ctx, key)
}

func (j *jobLogin) exchange(ctx context.Context, key string) (string, error) {
	idToken, err := j.tokens.fetch(ctx)
	if err != nil {
		return "", err
	}
	created, err := j.anonymous.CreateJobLoginWithResponse(ctx, nil, CreateJobLoginJSONRequestBody{Token: idToken, Tenant: j.tenant, Key: &key})
	if err != nil {
		return "", err
	}
	if err := j.folder.saveLogin(savedLogin{created.JSON201.Token, created.JSON201.ExpiresAt, key}); err != nil {
		return "", cannotSave(err)
	}
	return created.JSON201.Token, nil
}

func cannotSave(err error) error {
	return fmt.Errorf("The job's login cannot be saved. Set XDG_CACHE_HOME to a folder that all commands of the job can write to.\n\n%w", err)
}
