package partnerlink_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// addNode adds a node to an invitation. It shows its name as the site's, if answer gives the status that opens a link.
func addNode(t *testing.T, i *partnerlink.Invitation, name string, answer func(*http.Request) int) {
	certificate, err := partnerlink.NewCertificate([]byte("one site"))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if status := answer(r); status != http.StatusSwitchingProtocols {
			w.WriteHeader(status)
			return
		}
		conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		for range jobs.NowAndEvery(t.Context(), time.Second) {
			if conn.WriteJSON(map[string]string{"site": name}) != nil {
				return
			}
		}
	}))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}, MinVersion: tls.VersionTLS13}
	s.StartTLS()
	t.Cleanup(s.Close)
	i.Pin, i.Addresses = partnerlink.PinOf(certificate), append(i.Addresses, s.Listener.Addr().String())
}

func TestALinkToAStandInEndsWhenTheLeaderAnswers(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusSwitchingProtocols, http.StatusForbidden} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			t.Parallel()
			var elected atomic.Bool
			invitation := partnerlink.Invitation{Secret: "s"}
			addNode(t, &invitation, "parted", func(r *http.Request) int {
				if r.Header.Get(partnerlink.LeaderOnlyHeader) != "" {
					return http.StatusServiceUnavailable
				}
				return http.StatusSwitchingProtocols
			})
			addNode(t, &invitation, "leader", func(*http.Request) int {
				if !elected.Load() {
					return http.StatusServiceUnavailable
				}
				return status
			})
			s := newSite(t)
			received := fmt.Sprintf("/partners/%s/received", s.accept("青川", invitation))
			s.await(received, `"site":"parted"`)
			elected.Store(true)
			if status == http.StatusForbidden {
				s.await("/partners", `"fault":"refused"`)
			} else {
				s.await(received, `"site":"leader"`)
			}
		})
	}
}
