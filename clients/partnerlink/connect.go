package partnerlink

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"net/http"
	"net/url"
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
)

const refusedPause = 10 * time.Second

// Accept serves the link of a site whose secret the caller has checked, until it ends. It returns an error only if
// it hasn't answered the request.
func (l *Links) Accept(w http.ResponseWriter, r *http.Request, p state.Partner) error {
	key := r.Header.Get(KeyHeader)
	hash := sha256.Sum256([]byte(key))
	age, err := state.Look(l.deps.Record, func(v *state.View) (state.Millis, error) { return v.Age(p.At, l.now()), nil })
	switch err := cmp.Or(err, p.CheckKey(hash[:], age)); {
	case p.Kind != state.PartnerSite:
		return partner.ErrNotDisclosed
	case key == "" || !websocket.IsWebSocketUpgrade(r):
		return partner.ErrMalformed
	case err != nil:
		return err
	case !l.leads():
		return fusion.E(fusion.CutOff, "not_leader", "another node of this site has the links")
	}
	if p.KeyHash == nil {
		name, _ := url.QueryUnescape(r.Header.Get(SiteHeader)) // an unreadable name is empty
		binding := state.PartnerBinding{Partner: p.ID, KeyHash: hash[:], Site: partner.Label(name, "?")}
		if err := l.deps.Record.Write(r.Context(), command.PartnerBind, fusion.ID{}, binding); err != nil {
			return err
		}
	}
	if conn, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil { // else Upgrade has answered
		l.serve(r.Context(), p, conn, "")
	}
	return nil
}

// dial tries each of a site's addresses once, and serves the link until it ends.
func (l *Links) dial(ctx context.Context, p state.Partner) {
	site, _ := state.Look(l.deps.Record, (*state.View).Site)
	header := http.Header{"Authorization": {"Bearer " + p.Dial.Secret}, KeyHeader: {p.Dial.Key},
		SiteHeader: {url.QueryEscape(site.Name)}}
	dialer := websocket.Dialer{TLSClientConfig: Pinned(p.Dial.Pin), HandshakeTimeout: patience}
	fault := "unreachable"
	for _, address := range p.Dial.Addresses {
		conn, reply, err := dialer.DialContext(ctx, "wss://"+address+Path, header)
		switch {
		case err == nil:
			l.serve(ctx, p, conn, address)
			return
		case reply != nil && reply.StatusCode == http.StatusForbidden:
			fault = "refused"
		case errors.Is(err, errWrongKey) && fault != "refused":
			fault = "wrong_key"
		}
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
