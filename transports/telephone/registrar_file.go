package telephone

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// ContactFile keeps registrations across a restart. A telephone needn't notice the restart, and may
// take an hour to register again. sealed.JSON implements it.
type ContactFile interface {
	Load() (map[fusion.Number][]Contact, error)
	Save(map[fusion.Number][]Contact) error
}

const saveContactsEvery = 2 * time.Second

// RestoreContacts takes up the saved registrations that are still valid. Call it before Run.
func (s *Server) RestoreContacts(file ContactFile) {
	saved, err := file.Load()
	if err != nil {
		s.deps.Log.Warn("telephones can't be called until they register again", "error", err)
	}
	for unit, contacts := range saved {
		for _, c := range contacts {
			b, reachable := s.savedBinding(unit, c)
			// Login is a fingerprint of the password, which may have changed meanwhile.
			if reachable && s.now().Before(c.Expires) && c.Login == s.currentLogin(unit) {
				b.login, b.source = c.Login, b.flow
				_ = s.registrar.add(b, s.cfg.Limits.Contacts, s.cfg.Limits.Registrations) // fails only beyond a limit
			}
		}
	}
}

// savedBinding makes a binding from a saved contact. TCP and TLS connections don't survive a restart, so
// those telephones are treated like ones registered at another node: we must be able to connect to them.
func (s *Server) savedBinding(unit fusion.Number, c Contact) (b *binding, reachable bool) {
	if c.Transport != "UDP" {
		return s.remoteBinding(unit, c)
	}
	b = &binding{unit: unit, key: c.Key, transport: c.Transport, flow: c.Flow, expires: c.Expires,
		answerTimeout: elsewhereTimeout}
	return b, s.udp != nil && sip.ParseUri(c.URI, &b.contact) == nil
}

// KeepContacts saves the registrations when they have changed, until ctx ends.
func (s *Server) KeepContacts(ctx context.Context, file ContactFile) {
	saved, _ := file.Load() // RestoreContacts has logged a failure
	for range jobs.EveryAndAtEnd(ctx, saveContactsEvery) {
		if current := s.registrar.allContacts(); !maps.EqualFunc(current, saved, slices.Equal) {
			saved = current
			if err := file.Save(current); err != nil {
				s.deps.Log.WarnContext(ctx, "a restart would lose the telephones' registrations", "error", err)
			}
		}
	}
}

func (r *registrar) allContacts() map[fusion.Number][]Contact {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make(map[fusion.Number][]Contact)
	for unit, list := range r.bindings {
		for _, b := range list {
			all[unit] = append(all[unit], b.asContact())
		}
	}
	return all
}
