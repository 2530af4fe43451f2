package partnerlink_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

const group fusion.Number = 11001

// site is a node with its dispatcher. All sites have the same numbers.
type site struct {
	*apitest.House
	t     *testing.T
	token string
}

func newSite(t *testing.T) *site {
	s := &site{House: apitest.New(t, apitest.Options{Config: api.Config{RatePerSource: 1e6, Burst: 1e6}}), t: t}
	s.RunPartners()
	s.token = call[wire.LoginReply](s, "POST /login", map[string]string{"user": "dora", "password": apitest.Password}).Token
	return s
}

// send makes a request such as "GET /partners", and returns the reply even if it is a refusal.
func (s *site) send(request string, body any) (int, string) {
	s.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	data, _ := json.Marshal(body)
	r, _ := http.NewRequestWithContext(s.t.Context(), method, s.URL+"/api/v1"+path, strings.NewReader(string(data)))
	r.Header.Set("Authorization", "Bearer "+s.token)
	res, err := s.Client.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = res.Body.Close() }()
	reply, _ := io.ReadAll(res.Body)
	return res.StatusCode, string(reply)
}

func call[T any](s *site, request string, body any) (reply T) {
	s.t.Helper()
	code, text := s.send(request, body)
	if code >= 300 || (text != "" && json.Unmarshal([]byte(text), &reply) != nil) {
		s.t.Fatalf("%s: %d %s", request, code, text)
	}
	return reply
}

func (s *site) until(what string, holds func() bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	for range jobs.NowAndEvery(ctx, 50*time.Millisecond) {
		if holds() {
			return
		}
	}
	s.t.Fatalf("this never came: %s", what)
}

// await waits until a path's reply has a text, and returns the reply.
func (s *site) await(path, text string) (reply string) {
	s.t.Helper()
	s.until(path+" with "+text, func() bool {
		_, reply = s.send("GET "+path, nil)
		return strings.Contains(reply, text)
	})
	return reply
}

func (s *site) invite(name string) (fusion.ID, partnerlink.Invitation) {
	reply := call[wire.PartnerReply](s, "POST /partners", wire.PartnerRequest{Name: name, Kind: state.PartnerSite,
		Addresses: []string{strings.TrimPrefix(s.URL, "https://")}})
	i, err := partnerlink.ParseInvitation(" " + reply.Invitation[:20] + "\r\n" + reply.Invitation[20:])
	if err != nil {
		s.t.Fatal(err)
	}
	return reply.Partner.ID, i
}

func (s *site) accept(name string, i partnerlink.Invitation) fusion.ID {
	request := wire.PartnerRequest{Name: name, Kind: state.PartnerSite, Invitation: i.String()}
	return call[wire.PartnerReply](s, "POST /partners", request).Partner.ID
}

// offer discloses our group for speech, and returns the disclosure.
func (s *site) offer(to, joins fusion.ID) fusion.ID { return s.offerGroup(group, to, joins) }

func (s *site) offerGroup(group fusion.Number, to, joins fusion.ID) fusion.ID {
	d := call[state.Disclosure](s, "POST /disclosures", state.DisclosureScope{Partner: to, Groups: []fusion.Number{group},
		Kinds: []state.DisclosedKind{state.DisclosedMessages, state.DisclosedSpeech}, Write: true, Joins: joins, Since: 1,
		Until: state.MillisOf(time.Now().Add(time.Hour))})
	call[any](s, fmt.Sprintf("POST /disclosures/%s/approve", d.ID), struct{}{})
	return d.ID
}

// join links two sites and joins their groups. It returns the first one's disclosure.
func join(a, b *site, nameOfA, nameOfB string) fusion.ID {
	atA, invitation := a.invite(nameOfB)
	atB := b.accept(nameOfA, invitation)
	disclosure := a.offer(atA, fusion.ID{})
	received := fmt.Sprintf("/partners/%s/received", atB)
	b.await(received, `"talk":true`)
	b.offer(atB, call[partner.Picture](b, "GET "+received, nil).Groups[0].ID)
	for s, id := range map[*site]fusion.ID{a: atA, b: atB} {
		s.until("the joint group", func() bool {
			for _, p := range call[struct{ Items []api.PartnerInfo }](s, "GET /partners", nil).Items {
				if p.ID == id {
					return len(p.Link.Joined) == 1
				}
			}
			return false
		})
	}
	return disclosure
}

func (s *site) write(text string) {
	call[any](s, "POST /messages", wire.MessageRequest{To: []fusion.Number{group}, Text: text, Precedence: fusion.Routine})
}
