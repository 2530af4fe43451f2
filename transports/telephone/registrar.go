package telephone

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// registrar keeps in memory where the extensions are registered (RFC 3261 §10).
type registrar struct {
	mu       sync.Mutex
	bindings map[fusion.Number][]*binding
	duty     map[netip.Addr]int // how many duty telephones are registered from each address
	isDuty   func(fusion.Number) bool
	guard    *sipstack.Guard
	onChange func(fusion.Number, []Contact) // called with the lock held
}

// binding is one contact of an extension. Requests for it go the way that it registered (RFC 5626).
type binding struct {
	unit      fusion.Number
	login     string // fingerprint of the user name and password that it registered with
	contact   sip.Uri
	key       string
	transport string         // "UDP", "TCP", "TLS"
	flow      netip.AddrPort // where requests go
	// Where its messages come from; some telephones send from another port than they listen at.
	source        netip.AddrPort
	registration  sipstack.Registration
	expires       time.Time
	answerTimeout time.Duration // how long to wait for the first answer; 0: no limit
}

func (b *binding) asContact() Contact {
	return Contact{Key: b.key, URI: b.contact.String(), Transport: b.transport, Flow: b.flow, Expires: b.expires,
		Login: b.login}
}

func newRegistrar(g *sipstack.Guard, duty []fusion.Number) *registrar {
	return &registrar{
		bindings: make(map[fusion.Number][]*binding), duty: make(map[netip.Addr]int), guard: g,
		isDuty: func(n fusion.Number) bool { return slices.Contains(duty, n) },
	}
}

// dutyAddr reports whether a duty telephone is registered from an address.
func (r *registrar) dutyAddr(a netip.Addr) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.duty[a] > 0
}

// add stores a binding and replaces the one with the same key, unless that one is newer.
func (r *registrar) add(b *binding, maxContacts, maxUnits int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.bindings[b.unit]
	i := slices.IndexFunc(list, func(o *binding) bool { return o.key == b.key })
	if i >= 0 {
		if b.registration.Overtaken(list[i].registration) {
			return fusion.E(fusion.Conflict, "registration_old", "CSeq %d", b.registration.Seq)
		}
		r.releaseSource(list[i])
		list = slices.Delete(list, i, i+1)
	}
	newUnit := len(list) == 0 && i < 0
	if newUnit && len(r.bindings) >= maxUnits {
		return fusion.E(fusion.Busy, "registrations_full", "")
	}
	if len(list) >= maxContacts { // drop the oldest
		r.releaseSource(list[0])
		list = list[1:]
	}
	r.bindings[b.unit] = append(list, b)
	r.report(b.unit)
	r.guard.Hold(b.source) // exempts the address from strangers' rate limits
	if r.isDuty(b.unit) {
		r.duty[b.flow.Addr()]++
	}
	return nil
}

// releaseSource undoes what add did for the source. The caller holds the lock and removes the binding.
func (r *registrar) releaseSource(b *binding) {
	r.guard.Release(b.source)
	if r.isDuty(b.unit) {
		r.duty[b.flow.Addr()]--
		if r.duty[b.flow.Addr()] <= 0 {
			delete(r.duty, b.flow.Addr())
		}
	}
}

// removeIf removes the bindings that match.
func (r *registrar) removeIf(match func(*binding) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for unit, list := range r.bindings {
		kept := slices.DeleteFunc(list, func(b *binding) bool {
			if match(b) {
				r.releaseSource(b)
				return true
			}
			return false
		})
		if len(kept) == len(list) {
			continue
		}
		if len(kept) == 0 {
			delete(r.bindings, unit)
		} else {
			r.bindings[unit] = kept
		}
		r.report(unit)
	}
}

// report reports all current contacts of an extension. The caller holds the lock.
func (r *registrar) report(unit fusion.Number) {
	if r.onChange == nil {
		return
	}
	list := make([]Contact, 0, len(r.bindings[unit]))
	for _, b := range r.bindings[unit] {
		list = append(list, b.asContact())
	}
	r.onChange(unit, list)
}

func (r *registrar) flowClosed(src netip.AddrPort) {
	r.removeIf(func(b *binding) bool { return b.transport != "UDP" && b.flow == src })
}

func (r *registrar) sweep(now time.Time) {
	r.removeIf(func(b *binding) bool { return now.After(b.expires) })
}

// registeredAt reports whether a unit is registered from exactly this transport, address and port.
func (r *registrar) registeredAt(unit fusion.Number, transport string, flow netip.AddrPort) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.bindings[unit], func(b *binding) bool { return b.transport == transport && b.source == flow })
}

// registeredFrom reports whether a unit is registered from an address, at any port.
func (r *registrar) registeredFrom(unit fusion.Number, a netip.Addr) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.bindings[unit], func(b *binding) bool { return b.source.Addr() == a })
}

// contacts returns the valid bindings of a unit, the newest first.
func (r *registrar) contacts(unit fusion.Number, now time.Time) []*binding {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []*binding
	for _, b := range slices.Backward(r.bindings[unit]) {
		if now.Before(b.expires) {
			out = append(out, b)
		}
	}
	return out
}

func (r *registrar) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.bindings)
}

// onRegister answers a REGISTER (RFC 3261 §10.3).
func (s *Server) onRegister(req *sip.Request, tx sip.ServerTransaction) {
	acc, ok := s.authenticate(req, tx)
	if !ok {
		return
	}
	if to := req.To(); to == nil || sipstack.User(to.Address) != acc.User {
		s.refused(req, acc.User, RefusedNumber)
		s.respond(tx, sip.NewResponseFromRequest(req, 403, "Forbidden", nil))
		return
	}
	headers := req.GetHeaders("Contact")
	if len(headers) > s.cfg.Limits.Contacts {
		s.refused(req, acc.User, RefusedContact)
		s.respond(tx, sip.NewResponseFromRequest(req, 400, "Too Many Contacts", nil))
		return
	}
	for _, h := range headers {
		c, ok := h.(*sip.ContactHeader)
		if !ok {
			s.refused(req, acc.User, RefusedContact)
			s.respond(tx, sip.NewResponseFromRequest(req, 400, "Bad Contact", nil))
			return
		}
		if code, reason := s.bind(acc, c, req); code != 0 {
			res := sip.NewResponseFromRequest(req, code, reason, nil)
			res.AppendHeader(sip.NewHeader("Min-Expires", seconds(s.cfg.Timers.MinExpires)))
			s.respond(tx, res)
			return
		}
	}
	s.counters.Registered.Add(1)
	s.conns.Trust(sourceOf(req))
	s.respond(tx, s.registerOK(acc, req))
}

// bind adds or removes one contact. A code other than 0 refuses it.
func (s *Server) bind(acc Account, c *sip.ContactHeader, req *sip.Request) (code int, reason string) {
	now, expires := s.now(), expiresOf(c, req, s.cfg.Timers.MaxExpires)
	if c.Address.Wildcard {
		if expires != 0 {
			return 400, "Bad Contact"
		}
		s.registrar.removeIf(func(b *binding) bool { return b.unit == acc.Unit })
		return 0, ""
	}
	key := contactKey(c)
	if expires == 0 {
		s.registrar.removeIf(func(b *binding) bool { return b.unit == acc.Unit && b.key == key })
		return 0, ""
	}
	if expires < s.cfg.Timers.MinExpires {
		return 423, "Interval Too Brief"
	}
	b := &binding{
		unit: acc.Unit, contact: *c.Address.Clone(), key: key, transport: sip.NetworkToUpper(req.Transport()),
		flow: hopOf(req), source: sourceOf(req), registration: sipstack.RegistrationOf(req, s.cfg.Realm),
		expires: now.Add(min(expires, s.cfg.Timers.MaxExpires)), login: loginOf(acc),
	}
	err := s.registrar.add(b, s.cfg.Limits.Contacts, s.cfg.Limits.Registrations)
	switch fusion.FaultOf(err) {
	case fusion.Conflict:
		return 500, "Server Internal Error"
	case fusion.Busy:
		s.refused(req, acc.User, RefusedFull)
		return 503, "Service Unavailable"
	}
	if s.outdated(acc) { // the account has changed since its password was checked
		s.Recheck(acc.Unit) // removes the binding again
		return 403, "Forbidden"
	}
	return 0, ""
}

// flowMark separates a telephone's instance from its reg-id in a key.
const flowMark = "/"

// contactKey identifies a contact: by its instance if it has one (RFC 5626 §4.1), or else by its URI.
func contactKey(c *sip.ContactHeader) string {
	if id, ok := c.Params.Get("+sip.instance"); ok && len(id) <= 128 {
		reg, _ := c.Params.Get("reg-id")
		return id + flowMark + reg
	}
	return fmt.Sprintf("%s@%s:%d", c.Address.User, c.Address.Host, c.Address.Port)
}

// expiresOf returns the lifetime that the contact or the Expires header asks for, or the longest one if
// neither does.
func expiresOf(c *sip.ContactHeader, req *sip.Request, longest time.Duration) time.Duration {
	v, ok := c.Params.Get("expires")
	if !ok {
		if h := req.GetHeader("Expires"); h != nil {
			v, ok = h.Value(), true
		}
	}
	n, err := strconv.ParseUint(v, 10, 32)
	if !ok || err != nil {
		return longest
	}
	return min(time.Duration(n)*time.Second, longest)
}

// registerOK builds the 200 with all contacts and the rest of their lifetimes.
func (s *Server) registerOK(acc Account, req *sip.Request) *sip.Response {
	res := sip.NewResponseFromRequest(req, 200, "OK", nil)
	now := s.now()
	for _, b := range s.registrar.contacts(acc.Unit, now) {
		h := &sip.ContactHeader{Address: *b.contact.Clone()}
		h.Params.Add("expires", seconds(b.expires.Sub(now)))
		res.AppendHeader(h)
	}
	res.AppendHeader(sip.NewHeader("Date", now.UTC().Format("Mon, 02 Jan 2006 15:04:05 GMT")))
	return res
}

func seconds(d time.Duration) string { return strconv.Itoa(int((d + time.Second - 1) / time.Second)) }
