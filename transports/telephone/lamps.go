package telephone

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Telephones have keys with a lamp that shows whether a colleague's telephone rings or is in use (RFC 4235).
// Pressing the key picks up a ringing call: the telephone sends an INVITE that names the call shown (RFC
// 3891).

const (
	lampEvent   = "dialog"
	lampLife    = time.Hour
	lampContent = "application/dialog-info+xml"
)

// onLamp handles a subscription to a colleague's calls.
func (s *Server) onLamp(req *sip.Request, tx sip.ServerTransaction, owner Account) {
	shown, known := s.deps.Accounts.ByUser(sipstack.User(req.Recipient))
	if !known || s.deps.Colleagues == nil || !s.deps.Colleagues(owner.Unit, shown.Unit) {
		s.respond(tx, sip.NewResponseFromRequest(req, 404, "Not Found", nil))
		return
	}
	d, life := s.subscription(req, lampLife)
	until := s.now().Add(life)
	x := s.lamps.renew(d, owner.Unit, until)
	// The telephone renews a subscription that we don't know, as after our restart. It must subscribe again.
	if x == nil && req.To().Params.Has("tag") {
		s.respond(tx, sip.NewResponseFromRequest(req, 481, "Subscription Does Not Exist", nil))
		return
	}
	if x == nil {
		x = &lamp{
			dialog: d, owner: owner.Unit, login: loginOf(owner), phone: phoneOf(req), shows: shown.Unit,
			user: shown.User, expires: until,
		}
		if !s.lamps.add(x) {
			s.respond(tx, sip.NewResponseFromRequest(req, 503, "Service Unavailable", nil))
			return
		}
	}
	s.accept(req, tx, d, life)
	if life == 0 { // unsubscribed; a last notification still follows
		s.lamps.remove(x)
	}
	s.background.Go(func() { s.notifyLamp(x, true) })
}

// updateLamps updates the lamps that show an extension.
func (s *Server) updateLamps(unit fusion.Number) {
	if unit == 0 { // a trunk's call
		return
	}
	for _, x := range s.lamps.showing(unit) {
		s.background.Go(func() { s.notifyLamp(x, false) })
	}
}

// retryLamps repeats the notifications that telephones haven't confirmed.
func (s *Server) retryLamps(now time.Time) {
	for _, x := range s.lamps.due(now) {
		s.background.Go(func() { s.notifyLamp(x, false) })
	}
}

// notifyLamp sends a lamp the current calls, unless it knows them already. With force they are sent anyway,
// as a new or renewed subscription needs.
func (s *Server) notifyLamp(x *lamp, force bool) {
	x.notifying.Lock()
	defer x.notifying.Unlock()
	calls := s.callsOf(x.shows)
	if x.confirmed && calls == x.lastBody && !force {
		return
	}
	x.lastBody = calls
	body := fmt.Sprintf("<?xml version=\"1.0\"?>\n<dialog-info xmlns=\"urn:ietf:params:xml:ns:dialog-info\" version=\"%d\" state=\"full\" entity=\"sip:%s@%s\">\n%s</dialog-info>\n",
		x.version, escaped(x.user), sipstack.Host(s.localAddr(x.dialog.hop().Addr())), calls)
	x.version++
	code := s.notify(x.dialog, lampEvent, stateFor(s.lamps.timeLeft(x, s.now())), lampContent, body)
	x.confirmed = code >= 200 && code < 300
	switch {
	case x.confirmed:
		s.lamps.confirmed(x)
	case code == 0 || code == 408 || (code >= 500 && code < 600): // no answer, or a temporary failure
		s.lamps.scheduleRetry(x, s.now())
	default:
		s.lamps.remove(x) // the telephone no longer knows this subscription
	}
}

// callsOf writes the calls of an extension at this node. It leaves out the other party, which is private.
// Direction and tags are from the telephone's point of view, so our local tag is its remote one.
func (s *Server) callsOf(unit fusion.Number) string {
	var list []string
	for _, c := range s.calls.all() {
		c.mu.Lock()
		d := cmp.Or(c.dialog, c.earlyDialog)
		tag := c.earlyTag
		state, direction := "early", "recipient"
		if c.isIncoming() {
			direction = "initiator"
		}
		if c.state == up {
			state = "confirmed"
		}
		over := c.state == ended
		c.mu.Unlock()
		if c.account.Unit != unit || over || d == nil {
			continue
		}
		d.mu.Lock()
		if d.remoteTag != "" {
			tag = d.remoteTag
		}
		list = append(list, fmt.Sprintf("<dialog id=\"%s\" call-id=\"%s\" local-tag=\"%s\" remote-tag=\"%s\" direction=\"%s\"><state>%s</state></dialog>\n",
			c.id, escaped(d.callID), escaped(tag), d.localTag, direction, state))
		d.mu.Unlock()
	}
	slices.Sort(list)
	return strings.Join(list, "")
}

// escaped escapes text for XML.
func escaped(text string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;").Replace(text)
}
