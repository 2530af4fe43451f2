package telephone

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// loginOf returns a fingerprint of an account's user name and password. It can't be used to log in.
func loginOf(acc Account) string {
	sum := sha256.Sum256([]byte("telephone login\x00" + acc.HA1MD5 + acc.HA1SHA256))
	return hex.EncodeToString(sum[:8])
}

// currentLogin returns the login of a unit's account, or "" if it has none.
func (s *Server) currentLogin(unit fusion.Number) string {
	if acc, ok := s.deps.Accounts.ByUnit(unit); ok {
		return loginOf(acc)
	}
	return ""
}

// Recheck ends the calls, registrations and busy-lamp subscriptions of a unit's telephones if their account
// is gone or has another password now. Unit 0 stands for all units.
func (s *Server) Recheck(unit fusion.Number) {
	current := make(map[fusion.Number]string)
	stale := func(owner fusion.Number, login string) bool {
		isExtension := owner != 0 // a trunk's call has no unit
		selected := unit == 0 || owner == unit
		if !isExtension || !selected {
			return false
		}
		if _, known := current[owner]; !known {
			current[owner] = s.currentLogin(owner)
		}
		return login != current[owner]
	}
	s.registrar.removeIf(func(b *binding) bool { return stale(b.unit, b.login) })
	s.lamps.removeIf(func(x *lamp) bool { return stale(x.owner, x.login) })
	for _, c := range s.calls.all() {
		if stale(c.account.Unit, c.login) {
			s.deps.Log.Info("telephone: call ended, its account is gone or has a new password", "unit", c.account.Unit)
			c.finish(switchboard.NotAllowed, andTellFarEnd)
		}
	}
}

// outdated reports whether an extension's account has changed since it was read. Recheck misses a call or a
// registration that is being added at that moment, so the code that adds one calls this afterwards.
func (s *Server) outdated(acc Account) bool {
	return acc.Unit != 0 && s.currentLogin(acc.Unit) != loginOf(acc)
}
