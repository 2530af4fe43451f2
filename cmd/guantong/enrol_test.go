package main

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// foundSite sets up another site with the given number.
func foundSite(r *realSite, number, more string) *realSite {
	r.t.Helper()
	other := &realSite{t: r.t, binary: r.binary}
	n := other.prepare("node-1", more)
	text, err := os.ReadFile(n.config)
	if err != nil {
		r.t.Fatal(err)
	}
	text = append(bytes.Replace(text, []byte("site:\n"), nil, 1), "site:\n  number: "+number+"\n  name: 县站"+number+"\n"...)
	if err := os.WriteFile(n.config, text, 0o600); err != nil {
		r.t.Fatal(err)
	}
	other.start(n)
	api, err := n.FirstLogin(r.t.Context())
	if err != nil {
		r.t.Fatal(err)
	}
	n.session.Store(api)
	other.nodes = append(other.nodes, n)
	return other
}

func (r *realSite) sites(n *siteNode) []wire.SiteState {
	r.t.Helper()
	var list struct {
		Items []wire.SiteState `json:"items"`
	}
	if err := n.session.Load().Call(r.t.Context(), http.MethodGet, "/sites", nil, &list); err != nil {
		r.t.Fatal(err)
	}
	return list.Items
}

func (r *realSite) reached(n *siteNode, site fusion.Site, state string) bool {
	return slices.ContainsFunc(r.sites(n), func(s wire.SiteState) bool { return s.Site == site && s.State == state })
}

// fails runs a command that must fail, and returns its error.
func (r *realSite) fails(n *siteNode, words ...string) string {
	r.t.Helper()
	var out bytes.Buffer
	err := run(r.t.Context(), slices.Insert(words, 1, "-config", n.config), &out, &out)
	if err == nil {
		r.t.Fatalf("%v was done: %s", words, out.String())
	}
	return err.Error()
}

func TestTwoSitesEnrolEachOtherByAnInvitationAndEveryNodeShowsTheLink(t *testing.T) {
	t.Parallel()
	a := newRealSite(t)
	first := a.found()
	second := a.join("node-2")
	b := foundSite(a, "7", "alerts: {sound: 1s, duty_phones: 1s, parent: 2s}\n")
	there := b.nodes[0]

	a.until(30*time.Second, "the site to know its version", func() bool {
		return run(t.Context(), []string{"site", "-config", first.config, "place", "510100"}, &bytes.Buffer{}, &bytes.Buffer{}) == nil
	})
	b.until(20*time.Second, "the new site to know its version", func() bool {
		return run(t.Context(), []string{"site", "-config", there.config, "place", "510181", "under", "1"}, &bytes.Buffer{}, &bytes.Buffer{}) == nil
	})
	invitation := a.command(first, "site", "invite", "7", "1h")
	if said := b.fails(there, "site", "enrol", strings.Replace(invitation, "GTS1.", "GTJ1.", 1)); !strings.Contains(said, "token") {
		t.Fatalf("a token for a node: %s", said)
	}
	wrong := a.command(first, "site", "invite", "8")
	if said := b.fails(there, "site", "enrol", wrong); !strings.Contains(said, "token_other_site") {
		t.Fatalf("a token for another site: %s", said)
	}
	text := b.command(there, "site", "enrol", invitation)
	if !strings.Contains(text, "fingerprint") || !strings.Contains(text, "site 1 ") {
		t.Fatal(text)
	}
	if said := b.fails(there, "site", "enrol", invitation); !strings.Contains(said, "token_used") {
		t.Fatalf("a token twice: %s", said)
	}
	a.until(20*time.Second, "the sites to reach each other", func() bool { return a.reached(first, 7, "reachable") && b.reached(there, 1, "reachable") })
	// Only one of the two nodes has the link, but the other one shows it, too.
	a.until(20*time.Second, "the other node to show the link", func() bool {
		return a.reached(second, 7, "reachable") && len(a.sites(second)[0].Links) == 1 && a.sites(second)[0].Links[0].Node == a.sites(first)[0].Links[0].Node
	})
	if s := b.sites(there)[0]; s.Code != "510100" {
		t.Fatalf("its place is not known: %+v", s)
	}
	clipArrives := fetchesPictures(t, a, first, there)
	c := foundSite(a, "8", "alerts: {sound: 1s, duty_phones: 1s, parent: 2s}\n")
	c.until(20*time.Second, "the town to know its version", func() bool {
		return run(t.Context(), []string{"site", "-config", c.nodes[0].config, "place", "510181105", "under", "7"}, &bytes.Buffer{}, &bytes.Buffer{}) == nil
	})
	c.command(c.nodes[0], "site", "enrol", b.command(there, "site", "invite", "8"))
	calledUp(t, first, c)
	carriesBothWays(t, a, first, second)
	clipArrives()

	a.command(second, "site", "cut", "7")
	a.until(20*time.Second, "the site to be cut out", func() bool { return a.reached(first, 7, "expelled") && b.reached(there, 1, "cut_off") })
	again := a.command(first, "site", "invite", "7")
	b.command(there, "site", "enrol", again)
	a.until(20*time.Second, "it to be back", func() bool { return a.reached(second, 7, "reachable") && b.reached(there, 1, "reachable") })
}

// calledUp raises an alert in a town. Nobody takes it there or in the county, so it reaches the consoles of
// the city, which doesn't know the town. The town must then learn who took it.
func calledUp(t *testing.T, above *siteNode, town *realSite) {
	t.Helper()
	below := town.nodes[0]
	sounds := make(chan state.Alert, 16)
	client := sdk.New("https://"+above.HTTP, sdk.Options{TLS: insecure(), Dial: peer.DialPatiently})
	if _, err := client.Login(t.Context(), above.User, above.Pass, ""); err != nil {
		t.Fatal(err)
	}
	session, err := client.Open(t.Context(), -1, sdk.Handler{Sound: func(x state.Alert) { sounds <- x }})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	var raised state.Alert
	if err := below.session.Load().Call(t.Context(), http.MethodPost, "/alerts", wire.AlertRequest{Text: "堤坝渗水"}, &raised); err != nil {
		t.Fatal(err)
	}
	select {
	case x := <-sounds:
		if x.ID != raised.ID || x.Text != "堤坝渗水" {
			t.Fatalf("%+v", x)
		}
	case <-time.After(60 * time.Second):
		t.Fatal("nobody above hears of it")
	}
	if err := above.session.Load().Call(t.Context(), http.MethodPost, "/alerts/"+raised.ID.String()+"/ack", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	town.until(20*time.Second, "the town to know who took it", func() bool {
		x, err := openAlert(t.Context(), below, raised.ID)
		return err == nil && x.State == state.AlertAcknowledged && strings.HasSuffix(x.AckedBy, "@1") && len(x.Calls) == 2 && x.Calls[1].To == 1
	})
}

func openAlert(ctx context.Context, n *siteNode, id fusion.ID) (state.Alert, error) {
	var list struct {
		Items []state.Alert `json:"items"`
	}
	err := n.session.Load().Call(ctx, http.MethodGet, "/alerts?open=1", nil, &list)
	for _, x := range list.Items {
		if x.ID == id {
			return x, err
		}
	}
	return state.Alert{}, errors.Join(err, errors.New("no such alert"))
}

// carriesBothWays sends a message in a shared group. Both nodes must report that it has arrived.
func carriesBothWays(t *testing.T, a *realSite, first, second *siteNode) {
	t.Helper()
	a.command(first, "site", "share", "10001", "7")
	id := newID()
	if err := second.post(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*siteNode{first, second} {
		a.until(20*time.Second, "the message to arrive", func() bool {
			var list struct {
				Items []wire.CarriageInfo `json:"items"`
			}
			err := n.session.Load().Call(t.Context(), http.MethodGet, "/messages/"+id.String()+"/carriage", nil, &list)
			return err == nil && len(list.Items) == 1 && list.Items[0].State == state.Arrived && list.Items[0].Name == "县站7"
		})
	}
}
