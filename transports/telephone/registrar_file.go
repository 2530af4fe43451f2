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

// ContactFile keeps registrations over UDP across a restart. Such a telephone doesn't notice the restart, and may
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
			b := &binding{unit: unit, login: c.Login, key: c.Key, transport: c.Transport, flow: c.Flow, source: c.Flow,
				expires: c.Expires, answerTimeout: elsewhereTimeout}
			valid := s.now().Before(c.Expires) && c.Login == s.currentLogin(unit)
			if valid && s.udp != nil && sip.ParseUri(c.URI, &b.contact) == nil {
				_ = s.registrar.add(b, s.cfg.Limits.Contacts, s.cfg.Limits.Registrations) // fails only beyond a limit
			}
		}
	}
}

// KeepContacts saves the registrations when they have changed, until ctx ends.
func (s *Server) KeepContacts(ctx context.Context, file ContactFile) {
	saved, _ := file.Load() // RestoreContacts has logged a failure
	for running := true; running; {
		running = jobs.Pause(ctx, saveContactsEvery)
		if current := s.registrar.overUDP(); !maps.EqualFunc(current, saved, slices.Equal) {
			saved = current
			if err := file.Save(current); err != nil {
				s.deps.Log.WarnContext(ctx, "a restart would lose the telephones' registrations", "error", err)
			}
		}
	}
}

func (r *registrar) overUDP() map[fusion.Number][]Contact {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make(map[fusion.Number][]Contact)
	for unit, list := range r.bindings {
		for _, b := range list {
			if b.transport == "UDP" {
				all[unit] = append(all[unit], b.asContact())
			}
		}
	}
	return all
}
