package api

import (
	"crypto/sha256"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
)

// guard tells who may use a route.
type guard uint8

const (
	passwordOK    guard = iota // logged in, with a password that needn't be changed; the default
	loggedIn                   // logged in, even if the password must be changed first
	screenLink                 // a situation screen, by its link's secret
	mapViewer                  // as passwordOK, or a situation screen with the map; the handler gets no caller
	partnerSecret              // a partner, by its secret; the handler gets no caller
	anybody                    // no log-in needed
)

// guards check who may use a route.
type guards struct {
	base
	callers     *callers
	sessions    *identity.Sessions
	screens     *dutyroom.Screens
	partnerRate *quota.Rate
	partnerGate *partner.Gate
	partners    *dutyroom.Partners
	storm       *stormControl
	screenRate  *quota.Rate
}

// admit checks that the caller may use the route.
func (g *guards) admit(rt route, r *http.Request, c *caller) error {
	var err error
	if c.cookie && isMutating(r.Method) {
		err = checkOrigin(r)
	}
	if err == nil && rt.guard == passwordOK && c.mustChange() {
		err = fusion.E(fusion.NotAllowed, "must_change", "change your password first")
	}
	if err == nil && rt.right != "" {
		err = c.Need(rt.right)
	}
	if err == nil && c.ByKey {
		err = c.admitKey(rt)
	}
	if err == nil && rt.right != "" && isMutating(r.Method) {
		g.callers.noteActivity(c)
	}
	if err != nil && isMutating(r.Method) {
		g.audit.Refusal(refusalOf(c, r, err))
	}
	if err == nil && rt.canWait {
		return g.storm.shed(c)
	}
	return err
}

func refusalOf(c *caller, r *http.Request, err error) state.Audit {
	return state.Audit{By: c.User.Name, Action: "refused", Target: input.Excerpt(r.Method + " " + r.URL.Path),
		Result: fusion.ReasonOf(err), From: c.Address}
}

// admitScreen checks the secret of a screen's link, and counts the request.
func (g *guards) admitScreen(r *http.Request) error {
	l, err := g.screens.ValidLink(linkHash(r))
	if err == nil && !g.screenRate.Allow(l.ID.String()) {
		return fusion.E(fusion.Busy, "too_many_requests", "this link is open on too many screens")
	}
	return err
}

// linkHash gives the hash by which the record knows a request's link.
func linkHash(r *http.Request) []byte {
	secret, _ := token(r)
	hash := sha256.Sum256([]byte(secret))
	return hash[:]
}

// withPlaces admits only screens whose link allows the map.
func (g *guards) withPlaces(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
	link, err := g.screens.ValidLink(linkHash(r))
	if err != nil {
		return err
	}
	if err := needPlaces(link); err != nil {
		return err
	}
	return serve(w, r)
}

func needPlaces(link state.SituationLink) error {
	if !link.Places {
		return fusion.E(fusion.NotAllowed, "places_not_allowed", "this link doesn't show the map")
	}
	return nil
}

// admitMapViewer admits a user or a situation screen. A map loads by itself, so its requests neither keep a
// session alive nor count against a link's rate.
func (g *guards) admitMapViewer(r *http.Request) error {
	c, err := g.callers.identifyBy(r, g.sessions.Peek)
	if err == nil {
		return g.admit(route{guard: passwordOK}, r, c)
	}
	if link, refused := g.screens.ValidLink(linkHash(r)); refused == nil {
		return needPlaces(link)
	}
	return err
}

// admitPartner checks a partner's secret, and counts the request. A node that lags may not know of a withdrawal, so
// it serves no partner.
func (g *guards) admitPartner(r *http.Request) (state.Partner, error) {
	p, err := g.findPartner(r)
	switch {
	case err != nil:
		return p, err
	case !g.partnerRate.Allow(p.ID.String() + r.Method): // many open pages mustn't keep anybody from writing
		return p, g.partnerGate.Refuse(p.ID, partner.ErrTooMuch)
	}
	return p, g.partners.CheckCurrent()
}

func (g *guards) findPartner(r *http.Request) (state.Partner, error) {
	secret, _ := token(r)
	return getObject(g, (*state.View).PartnerBySecret, secret)
}

// notePartnerAstray counts a partner's request to a route that is for users.
func (g *guards) notePartnerAstray(r *http.Request) {
	if secret, _ := token(r); !strings.HasPrefix(secret, partnerPrefix) {
		return
	}
	if p, err := g.findPartner(r); err == nil {
		_ = g.partnerGate.Refuse(p.ID, partner.ErrNotDisclosed) // the route answers as it does to any stranger
	}
}
