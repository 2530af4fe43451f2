package partnerlink_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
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

func TestOnlyALeadersPictureEndsAJointGroup(t *testing.T) {
	t.Parallel()
	for _, standsIn := range []string{"inviter", "caller"} {
		t.Run(standsIn, func(t *testing.T) {
			t.Parallel()
			a, b := newSite(t), newSite(t)
			atA, invitation := a.invite("文县")
			atB := b.accept("青川", invitation)
			if standsIn == "caller" {
				a, b, atA, atB = b, a, atB, atA
			}
			received := fmt.Sprintf("/partners/%s/received", atB)
			join := func(group fusion.Number, name string) fusion.ID {
				disclosure := a.offerGroup(group, atA, fusion.ID{})
				b.await(received, name)
				groups := call[partner.Picture](b, "GET "+received, nil).Groups
				i := slices.IndexFunc(groups, func(g partner.DisclosedGroup) bool { return g.Name == name })
				b.offerGroup(group, atB, groups[i].ID)
				b.await(fmt.Sprint("/messages?to=", group), "已接通联合通话组")
				return disclosure
			}
			const other = group + 1
			lacking := join(group, "一组")
			join(other, "二组")

			a.StandsIn.Store(true)
			a.Do(command.DisclosureWithdraw, state.IDKey{ID: lacking}) // to b, as if a had never heard of it
			b.until("a picture without the group", func() bool { return !strings.Contains(b.await(received, "二组"), "一组") })
			b.write("不过去")
			for i, way := range [][2]*site{{a, b}, {b, a}} { // a text that has crossed shows that the picture was acted on
				text := fmt.Sprint("过去", i)
				way[0].Do(command.MessagePost,
					state.Message{From: 12001, To: []fusion.Number{other}, Text: text, Precedence: fusion.Routine})
				way[1].await("/messages", text)
			}
			if got := b.await("/disclosures", "items"); strings.Contains(got, "ended_by") {
				t.Fatalf("withdrawn for a stand-in's picture: %s", got)
			}
			if got := a.await("/messages", "items"); strings.Contains(got, "不过去") {
				t.Errorf("a text came into a group that isn't joined: %s", got)
			}

			a.StandsIn.Store(false)
			b.await("/disclosures", `"ended_by":"system"`)
		})
	}
}
