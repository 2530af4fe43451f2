package server

import (
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// countyAndTown is a county (site 1) that shares its first group with a township (site 7), and the county's backup.
type countyAndTown struct {
	*realSite
	county, town *siteNode
	backup       string
}

func newCountyAndTown(t *testing.T) *countyAndTown {
	r := newRealSite(t)
	x := &countyAndTown{realSite: r, county: r.StartFirstNode(), backup: t.TempDir()}
	x.town = newOtherSite(r, "7", "").Nodes[0]
	r.Nodes = append(r.Nodes, x.town)
	r.Command(x.town, "site", "admit", r.Command(x.county, "site", "card"))
	r.Command(x.county, "site", "admit", r.Command(x.town, "site", "card"))
	r.Command(x.county, "site", "share", "0001", "7")
	r.Until(time.Minute, "the sites to know each other's release", func() bool {
		own, other := r.sites(x.county)[0], r.sites(x.town)[0]
		return own.Waiting == 0 && own.ClusterVersion == state.ClusterVersion && other.ClusterVersion == state.ClusterVersion
	})
	r.Command(x.county, "backup", "-to", x.backup)
	return x
}

// startSpare restores the county's backup on another machine, and starts it.
func (x *countyAndTown) startSpare(config string, flags ...string) *siteNode {
	n := x.Prepare("node-1", config)
	x.Command(n, append([]string{"restore", "-from", x.backup}, flags...)...)
	n.User, n.Pass = x.county.User, x.county.Pass
	x.Nodes = append(x.Nodes, n)
	x.Restart(n)
	return n
}

// callForHelp sends a message and raises an alert at the township. The function that it returns waits until
// both have reached a node.
func (x *countyAndTown) callForHelp() (awaitArrival func(at *siteNode)) {
	x.T.Helper()
	var message state.Message
	var alert state.Alert
	api, ctx := x.town.Session.Load(), x.T.Context()
	text := wire.MessageRequest{To: []fusion.Number{10001}, Text: "决堤", Precedence: fusion.Flash}
	if err := api.CallAs(ctx, newID(), http.MethodPost, "/messages", text, &message); err != nil {
		x.T.Fatal(err)
	}
	if err := api.CallAs(ctx, newID(), http.MethodPost, "/alerts", wire.AlertRequest{Group: 10001}, &alert); err != nil {
		x.T.Fatal(err)
	}
	return func(at *siteNode) {
		x.T.Helper()
		x.Until(time.Minute, "the message and the alert", func() bool {
			_, err := findOpenAlert(ctx, at, alert.ID)
			return err == nil && x.MessageCounts(at)[message.ID.String()] == 1 && x.sites(x.town)[0].Waiting == 0
		})
	}
}

func (r *realSite) awaitDegraded(n *siteNode, reason string, raised bool) {
	r.T.Helper()
	r.Until(time.Minute, "the status to change: "+reason, func() bool {
		st := r.Status(n).Node
		return st.Node != "" && slices.Contains(st.Degraded, reason) == raised
	})
}

func TestANeighbourStaysWithTheLivingSiteUntilAnAdministratorDecides(t *testing.T) {
	t.Parallel()
	x := newCountyAndTown(t)
	spare := x.startSpare("", "-force")
	x.awaitDegraded(x.town, "twin_neighbour", true)
	x.awaitDegraded(x.county, "twin_site", true)
	x.awaitDegraded(spare, "not_followed", true)
	awaitArrival := x.callForHelp()
	awaitArrival(x.county)
	if got := x.MessageCounts(spare); len(got) != 0 {
		t.Errorf("the restored copy received messages: %v", got)
	}
	copied := state.IncarnationText(x.IncarnationAt(spare))
	for _, n := range []*siteNode{x.town, x.county} {
		if list := x.Command(n, "site", "list"); !strings.Contains(list, "ALARM") || !strings.Contains(list, copied) {
			t.Error(list)
		}
		x.Until(time.Minute, "the alarm in the log", func() bool { return strings.Contains(n.Log().String(), "guantong site follow") })
	}
	b := x.browse(t, x.town)
	if b == nil {
		t.Fatal("no browser")
	}
	awaitText(t, b, `[data-notice="degraded_twin_neighbour"]`, "副本")
	if err := b.Click(t.Context(), "nav-health"); err != nil {
		t.Fatal(err)
	}
	awaitText(t, b, `[data-testid="site-1-rivals"]`, copied)
	awaitText(t, b, `[data-testid="site-1-release"]`, "集群版本")

	// The county's administrator moves the site to the spare machine after all.
	x.Command(x.county, "site", "follow", "1", copied)
	awaitArrival(spare)
	x.awaitDegraded(x.town, "twin_neighbour", false)
	x.awaitDegraded(x.county, "not_followed", true)
	audit, err := peer.List[state.Audit](t.Context(), x.town.Session.Load(), "/audit?limit=500")
	if err != nil || !slices.ContainsFunc(audit, func(a state.Audit) bool { return a.Action == "peer.follow" }) {
		t.Errorf("the decision isn't audited: %v", err)
	}
}

func TestTheLivingSiteGetsWhatACopyAcknowledgedWhileItWasAway(t *testing.T) {
	t.Parallel()
	x := newCountyAndTown(t)
	x.county.Kill()
	spare := x.startSpare("", "-force")
	awaitArrival := x.callForHelp()
	awaitArrival(spare) // the township follows the copy by itself, as it must after a real loss
	x.awaitDegraded(x.town, "twin_neighbour", false)

	// The original county comes back, and gets what the copy has acknowledged.
	x.Restart(x.county)
	awaitArrival(x.county)
	x.awaitDegraded(x.county, "twin_site", true)
	x.awaitDegraded(spare, "not_followed", true)
	x.Command(x.town, "site", "follow", "1", state.IncarnationText(x.IncarnationAt(x.county)))
	x.awaitDegraded(x.town, "twin_neighbour", false)
	x.awaitDegraded(x.county, "twin_site", false)
	x.callForHelp()(x.county)
}

func TestARehearsalHasNoLinksAndSaysSoOnEveryPage(t *testing.T) {
	t.Parallel()
	x := newCountyAndTown(t)
	spare := x.startSpare("gap: {out: "+t.TempDir()+", sites: [7]}\n", "-rehearse")
	spare.Kill()
	x.Restart(spare)
	x.awaitDegraded(spare, "rehearsal", true)
	for _, address := range []string{spare.Port, spare.SIP} {
		if conn, err := net.Dial("tcp", address); err == nil {
			t.Errorf("the rehearsal listens at %s (%v)", address, conn.Close())
		}
	}
	for _, words := range [][]string{{"site", "list"}, {"field", "list"}, {"token"}} {
		if out := x.MustFail(spare, words...); !strings.Contains(out, "rehearsal") {
			t.Errorf("%v: %s", words, out)
		}
	}
	x.callForHelp()(x.county)

	b := x.browse(t, spare)
	if b == nil {
		t.Fatal("no browser")
	}
	const banner = `[data-testid="rehearsal"]`
	awaitText(t, b, banner, "不是真实站点")
	awaitText(t, b, `[data-notice="degraded_rehearsal"]`, "恢复验证")
	openLargeScreen(t, b, spare)
	awaitText(t, b, banner, "不是真实站点")
	awaitText(t, b, "aside", "恢复验证")
	if err := b.Open(t.Context(), "https://"+spare.HTTP+"/m"); err != nil {
		t.Fatal(err)
	}
	awaitText(t, b, banner, "不是真实站点")
}
