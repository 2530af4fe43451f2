package plan

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// SignoffConfig says what needs a second person's sign-off (签发), and who gives it.
type SignoffConfig struct {
	Warnings bool            `yaml:"warnings"` // public warnings, with their changes
	Levels   bool            `yaml:"levels"`   // the start, each change and the end of a response
	Signers  []fusion.Number `yaml:"signers"`
	Wait     time.Duration   `yaml:"wait"` // until a dispatcher may go ahead
}

// Enabled reports whether anything needs a sign-off.
func (c SignoffConfig) Enabled() bool { return c.Warnings || c.Levels }

// Check reports what is wrong with the configuration.
func (c SignoffConfig) Check() error {
	switch {
	case !c.Enabled():
		return nil
	case len(c.Signers) == 0 || len(c.Signers) > state.MaxSigners:
		return fmt.Errorf("signers: give the numbers of 1 to %d people", state.MaxSigners)
	case c.Wait < 10*time.Second || c.Wait > state.MaxSignoffWait*time.Second:
		return errors.New("wait is 10s to 1h")
	}
	return nil
}

// PresentSigners returns the signers who exist, under the numbers that they have now.
func (c SignoffConfig) PresentSigners(v *state.View) (list []fusion.Number) {
	for _, n := range c.Signers {
		if u, err := v.Unit(v.CurrentNumber(n)); err == nil && !u.Revoked && !slices.Contains(list, u.Number) {
			list = append(list, u.Number)
		}
	}
	return list
}

// IsSigner reports whether a person may sign. A dispatcher must not be able to give a phone that person's name.
func (c SignoffConfig) IsSigner(v *state.View, n fusion.Number) bool {
	return c.Enabled() && slices.Contains(c.PresentSigners(v), v.CurrentNumber(n))
}

// UnableSigners returns the signers who don't exist, or have no account to sign with.
func (c SignoffConfig) UnableSigners(v *state.View) []fusion.Number {
	present := c.PresentSigners(v)
	return slices.DeleteFunc(slices.Clone(c.Signers), func(n fusion.Number) bool {
		n = v.CurrentNumber(n)
		users, _ := v.UsersOf(n)
		return slices.Contains(present, n) && slices.ContainsFunc(users, func(u state.User) bool { return !u.Disabled })
	})
}

// Needs reports whether a request must wait for a sign-off.
func (c SignoffConfig) Needs(v *state.View, x state.Signoff) bool {
	return (c.Levels && x.Level != nil) || (c.Warnings && x.Notice != nil && isPublic(v, *x.Notice))
}

// isPublic reports whether a warning goes to more than named people. A change also goes to everybody who got an
// earlier message, so these count too.
func isPublic(v *state.View, n state.Notice) bool {
	if n.Warning == nil || n.Warning.Status == warning.Test {
		return false
	}
	const longestChain = 256
	for i := 0; i < longestChain && n.Warning != nil && n.Audience.NamedOnly; i++ {
		if len(n.Warning.Refers) == 0 {
			return false
		}
		n, _ = v.Notice(state.NoticeID(warning.Warning{ID: n.Warning.Refers[0]}))
	}
	return true
}
