package partnerlink

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The request that opens a link has this path and these headers, beside the invitation's secret as a bearer token.
const (
	Path       = "/api/v1/partner/link"
	KeyHeader  = "Guantong-Partner-Key"
	SiteHeader = "Guantong-Partner-Site" // the caller's name, escaped as in a query

	StandInHeader    = "Guantong-Partner-Stand-In"    // set if the caller has no quorum
	LeaderOnlyHeader = "Guantong-Partner-Leader-Only" // set while the caller looks for a node that has one
)

const (
	refusedPause = 10 * time.Second
	leaderPause  = 10 * time.Second // between looks for a leader, while a stand-in has the link
)

// Accept serves the link of a site whose secret the caller has checked, until it ends. It returns an error only if
// it hasn't answered the request.
func (l *Links) Accept(w http.ResponseWriter, r *http.Request, p state.Partner) error {
	key := r.Header.Get(KeyHeader)
	hash := sha256.Sum256([]byte(key))
	standIn := ends{here: l.deps.StandsIn(), there: r.Header.Get(StandInHeader) != ""}
	age, err := state.Look(l.deps.Record, func(v *state.View) (state.Millis, error) { return v.Age(p.At, l.now()), nil })
	switch err := cmp.Or(err, p.CheckKey(hash[:], age)); {
	case p.Kind != state.PartnerSite:
		return partner.ErrNotDisclosed
	case key == "" || !websocket.IsWebSocketUpgrade(r):
		return partner.ErrMalformed
	case err != nil:
		return err
	case !l.leads(), standIn.here && r.Header.Get(LeaderOnlyHeader) != "":
		return fusion.E(fusion.CutOff, "not_leader", "another node of this site has the links")
	case standIn.there && !l.mayStandIn(p.ID):
		return fusion.E(fusion.CutOff, "not_leader", "another node of your site has the link")
	}
	if p.KeyHash == nil {
		name, _ := url.QueryUnescape(r.Header.Get(SiteHeader)) // an unreadable name is empty
		binding := state.PartnerBinding{Partner: p.ID, KeyHash: hash[:], Site: partner.Label(name, "?")}
		if err := l.deps.Record.Write(r.Context(), command.PartnerBind, fusion.ID{}, binding); err != nil {
			return err
		}
	}
	if conn, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil { // else Upgrade has answered
		l.serve(r.Context(), p, conn, "", standIn)
	}
	return nil
}

// dial looks for a site's leader, then for a node that stands in, and serves the link until it ends.
func (l *Links) dial(ctx context.Context, p state.Partner) {
	site, _ := state.Look(l.deps.Record, (*state.View).Site)
	header := http.Header{"Authorization": {"Bearer " + p.Dial.Secret}, KeyHeader: {p.Dial.Key},
		SiteHeader: {url.QueryEscape(site.Name)}}
	standsIn := l.deps.StandsIn()
	if standsIn {
		header.Set(StandInHeader, "1")
	}
	header.Set(LeaderOnlyHeader, "1")
	conn, address, fault, answering := connect(ctx, p.Dial.Pin, p.Dial.Addresses, header)
	if conn == nil && fault != "refused" && l.mayStandIn(p.ID) {
		anyNode := header.Clone()
		anyNode.Del(LeaderOnlyHeader)
		if conn, address, _, _ = connect(ctx, p.Dial.Pin, answering, anyNode); conn != nil {
			if conn, address = l.serveStandIn(ctx, p, conn, address, header); conn == nil {
				return
			}
		}
	}
	if conn != nil {
		l.serve(ctx, p, conn, address, ends{here: standsIn})
		if standsIn && l.deps.StandsIn() { // with release 0.4 at the other end, it may have displaced our leader's link
			jobs.Pause(ctx, refusedPause)
		}
		return
	}
	l.mu.Lock()
	if old := l.states[p.ID]; old.Fault != faultRemoved {
		l.states[p.ID] = PartnerLink{Since: old.Since, Fault: fault}
	}
	l.mu.Unlock()
	if fault == "refused" {
		jobs.Pause(ctx, refusedPause)
	}
}

// serveStandIn serves a link to a stand-in until it ends or the leader answers, and returns the leader's connection
// if there is one. The stand-in may be only parted from its site, and then misses what the majority does.
func (l *Links) serveStandIn(
	ctx context.Context, p state.Partner, conn *websocket.Conn, dialled string, leaderOnly http.Header,
) (_ *websocket.Conn, address string) {
	ctx, stop := context.WithCancel(ctx)
	var serving sync.WaitGroup
	defer serving.Wait()
	defer stop()
	serving.Go(func() {
		defer stop()
		l.serve(ctx, p, conn, dialled, ends{here: leaderOnly.Get(StandInHeader) != "", there: true})
	})
	for range jobs.Every(ctx, leaderPause) {
		latest, found := state.Find(l.deps.Record, (*state.View).Partner, p.ID) // the link may have told new addresses
		if !found {
			continue
		}
		leader, address, fault, _ := connect(ctx, p.Dial.Pin, latest.Dial.Addresses, leaderOnly)
		if leader != nil || fault == "refused" { // the stand-in may not know that its site has removed us
			return leader, address
		}
	}
	return nil, ""
}

// connect tries each address once. Without a connection it returns the fault, and the addresses that have answered.
func connect(
	ctx context.Context, pin []byte, addresses []string, header http.Header,
) (_ *websocket.Conn, dialled, fault string, answering []string) {
	dialer := websocket.Dialer{TLSClientConfig: Pinned(pin), HandshakeTimeout: patience}
	fault = "unreachable"
	for _, address := range addresses {
		conn, reply, err := dialer.DialContext(ctx, "wss://"+address+Path, header)
		switch {
		case err == nil:
			return conn, address, "", nil
		case reply != nil && reply.StatusCode == http.StatusForbidden:
			fault = "refused"
		case reply != nil:
			answering = append(answering, address)
		case errors.Is(err, errWrongKey) && fault != "refused":
			fault = "wrong_key"
		}
	}
	return nil, "", fault, answering
}
