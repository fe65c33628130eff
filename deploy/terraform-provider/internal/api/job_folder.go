package api

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// No job runs this long.
const jobFoldersKept = 7 * 24 * time.Hour

type savedLogin struct {
	Token     string    `json:"token"`
	ExpiresAt time.Time `json:"expiresAt"`
	// The key with which it was created, and can be renewed.
	Key string `json:"key,omitempty"`
}

// jobFolder holds the files that the commands of one CI job share. The CLI (src/cli/config/job-folder.ts) uses the same
// format. A login is encrypted with the job's secret, so a later job on the same runner cannot use it.
type jobFolder struct {
	path   string
	cipher cipher.AEAD
}

func digest(parts ...string) []byte {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return sum[:]
}

// openJobFolder creates nothing. Only this job knows the secret.
func openJobFolder(endpoint, tenant, secret string) (jobFolder, error) {
	// The CLI uses these folders on every system, unlike os.UserCacheDir.
	cache := os.Getenv("XDG_CACHE_HOME")
	if cache == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return jobFolder{}, err
		}
		cache = filepath.Join(home, ".cache")
	}
	block, err := aes.NewCipher(digest("file", secret))
	if err != nil {
		return jobFolder{}, err
	}
	gcm, err := cipher.NewGCMWithRandomNonce(block)
	name := hex.EncodeToString(digest("folder", endpoint, tenant, secret))
	return jobFolder{filepath.Join(cache, "quorate", "jobs", name), gcm}, err
}

// readLogin returns the zero value if there is none, or if its file is damaged.
func (f jobFolder) readLogin() (login savedLogin) {
	sealed, err := os.ReadFile(filepath.Join(f.path, "login"))
	if err != nil {
		return savedLogin{}
	}
	text, err := f.cipher.Open(nil, nil, sealed, nil)
	if err != nil || json.Unmarshal(text, &login) != nil {
		return savedLogin{}
	}
	return login
}

func (f jobFolder) saveLogin(login savedLogin) error {
	text, err := json.Marshal(login)
	if err != nil {
		return err
	}
	return f.publish("login", f.cipher.Seal(nil, nil, text, nil), os.Rename)
}

// keyAfter returns the key for the login after the former one. Commands that ask at once get the same, so none needs a lock.
func (f jobFolder) keyAfter(former savedLogin) (string, error) {
	file := filepath.Join(f.path, "seed")
	seed, err := os.ReadFile(file)
	if err != nil {
		// A link appears with its whole content, and fails if another command was first.
		failure := f.publish("seed", []byte(rand.Text()), os.Link)
		if seed, err = os.ReadFile(file); err != nil && failure != nil {
			return "", failure
		}
		f.removeOldJobs()
	}
	return hex.EncodeToString(digest("key", string(seed), former.Token)), err
}

func (f jobFolder) publish(name string, content []byte, place func(from, to string) error) error {
	if err := os.MkdirAll(f.path, 0o700); err != nil {
		return err
	}
	draft := filepath.Join(f.path, name+"."+rand.Text())
	defer os.Remove(draft)
	if err := os.WriteFile(draft, content, 0o600); err != nil {
		return err
	}
	return place(draft, filepath.Join(f.path, name))
}

// removeOldJobs ignores errors, because the next job tries again.
func (f jobFolder) removeOldJobs() {
	root := filepath.Dir(f.path)
	entries, _ := os.ReadDir(root)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > jobFoldersKept {
			os.RemoveAll(filepath.Join(root, entry.Name()))
		}
	}
}
