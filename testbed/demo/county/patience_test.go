package county

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestTheStartAsksAgainOnlyWhereTheServerSaysSo(t *testing.T) {
	for refusal, wantTries := range map[error]int{
		&peer.Refusal{Status: http.StatusServiceUnavailable}:                          3,
		&peer.Refusal{Status: http.StatusTooManyRequests}:                             3,
		fmt.Errorf("token: %s", fusion.E(fusion.CutOff, "no_leader", "no quorum")):    3,
		fmt.Errorf("site share: %s", fusion.E(fusion.Busy, "log_busy", "try again")):  3,
		&peer.Refusal{Status: http.StatusBadRequest, Detail: "the line is busy: yes"}: 1,
		errors.New("no such file"):                                                    1,
	} {
		bubble.Test(t, func(t *testing.T) {
			tries := 0
			err := insist(t.Context(), func() error {
				if tries++; tries < 3 {
					return refusal
				}
				return nil
			})
			if tries != wantTries || (err == nil) != (wantTries == 3) {
				t.Errorf("%v: %d tries, then %v", refusal, tries, err)
			}
		})
	}
}

func TestANodeIsTrustedWithAnyCertificateOfItsSite(t *testing.T) {
	ours, err1 := pki.NewAuthority("ours", rand.Reader, time.Now())
	another, err2 := pki.NewAuthority("another", rand.Reader, time.Now())
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	s := &site{ca: ours.Root()}
	trusts := func(ca *pki.Authority, names ...string) bool {
		chain, key, err1 := ca.Issue(names, time.Now())
		certificate, err2 := tls.X509KeyPair(chain, key)
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		server := httptest.NewUnstartedServer(http.NotFoundHandler())
		server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
		server.StartTLS()
		defer server.Close()
		conn, err := tls.Dial("tcp", server.Listener.Addr().String(), s.trust())
		return err == nil && conn.Close() == nil
	}
	if !trusts(ours, loopback) || !trusts(ours, loopback, "192.0.2.7") || trusts(another, loopback) {
		t.Error("the site's CA doesn't decide")
	}
}
