package schedule

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cluster/backup/s3"
)

func TestABucketsRefusalGetsAdviceByItsCause(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	for code, advice := range map[string]string{
		"SecondLevelDomainForbidden": "bucket_in_host", "SignatureDoesNotMatch": "key_id", "Unheard": "network",
	} {
		service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code><Message>its own words</Message></Error>")
		}))
		t.Cleanup(service.Close)
		r := newRig(t, Target{Bucket: s3.Settings{URL: service.URL + "/bucket", Region: "r", KeyID: "k", SecretFile: secret}})
		r.cfg.Key = func(bool) ([]byte, error) { return make([]byte, 32), nil }
		r.after(0, 0, "backup_failed")
		if p := r.Problems()[0]; !strings.Contains(p.Do.En, advice) || !strings.Contains(p.What.En, "its own words") {
			t.Errorf("%s: %+v", code, p)
		}
	}
}

func TestABackupThatWasMadeIsNotCalledLost(t *testing.T) {
	err := fmt.Errorf("%w: %w", errNotPruned, os.ErrPermission)
	p := failureBy(causeOf(err)).Of("bucket", explain(err))
	if said := p.What.En + p.Why.En; strings.Contains(said, "fails") || !strings.Contains(said, "can be restored") {
		t.Error(said)
	}
}
