package switchboard

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/talk"
)

// DestKind is the kind of a dialled destination.
type DestKind uint8

// The kinds of destination.
const (
	ToGroup     DestKind = iota + 1
	ToUnit               // a person or telephone of this site
	ToPosition           // the queue of a position
	ToEmergency          // an emergency number outside
	ToSite               // the duty room, a position or a person of another site
)

// toUnknown is the kind of digits that are no number of this site. They may be an outside number.
const toUnknown DestKind = 0

// Directory knows the site's numbers and rights. Its methods only read state and don't block for long.
type Directory interface {
	// Resolve returns what digits mean inside the site.
	Resolve(digits string) (DestKind, fusion.Number, bool)
	// TrunkEntry returns the position for calls from a trunk.
	TrunkEntry(trunk, digits string) (fusion.Number, bool)
	// Membership returns what a unit may do in a group. An error means that it may not join.
	Membership(unit, group fusion.Number) (talk.JoinOptions, error)
	// Duplex reports whether the group holds a conference, where people speak without a key.
	Duplex(group fusion.Number) bool
	// Class returns the class of service of an extension.
	Class(unit fusion.Number) Class
	// Emergency finds the emergency number (119) in a dialled text, and returns the trunks that lead there,
	// the best first. An empty number means that it is no emergency call.
	Emergency(dialled string) (number string, trunks []string)
	// Name returns the name of a unit or position.
	Name(n fusion.Number) string
	// Phones returns the telephones of a position (its ring group). They ring as soon as a call waits there.
	Phones(position fusion.Number) []fusion.Number
	// DutyPhone returns the telephone that rings when a position doesn't answer, and Overflow the position
	// that then gets its queue. 0 means none.
	DutyPhone(position fusion.Number) fusion.Number
	Overflow(position fusion.Number) fusion.Number
	// Staffed lists the positions with somebody at the console.
	Staffed() []fusion.Number
	// Extension reports whether the unit has a telephone account.
	Extension(unit fusion.Number) bool
	// Colleagues reports whether an extension may pick up calls that ring at a unit or position.
	Colleagues(extension, at fusion.Number) bool
	// Online reports whether the unit is at a console.
	Online(unit fusion.Number) bool
}

// Class (服务等级) says which outgoing calls an extension may make. The zero Class allows none.
type Class struct {
	Name     string   `yaml:"name"`
	Prefixes []Prefix `yaml:"prefixes"`
	Minutes  int      `yaml:"minutes"` // longest call in minutes; 60 by default
	Calls    int      `yaml:"calls"`   // calls at once from all extensions of the class; 1 by default
}

// Prefix allows numbers that begin with Digits, and routes them to a trunk.
type Prefix struct {
	Digits emergency.Digits `yaml:"digits"`
	Trunk  string           `yaml:"trunk"`
	Strip  int              `yaml:"strip"` // how many leading digits are removed before dialling
}

// match returns the longest prefix of the class that fits the digits.
func (c Class) match(digits string) (best Prefix, ok bool) {
	for _, p := range c.Prefixes {
		fits := len(digits) > len(p.Digits) && digits[:len(p.Digits)] == string(p.Digits)
		longestSoFar := !ok || len(p.Digits) > len(best.Digits)
		if fits && longestSoFar {
			best, ok = p, true
		}
	}
	return best, ok
}

func (c Class) maxDuration() time.Duration {
	if c.Minutes <= 0 {
		return time.Hour
	}
	return time.Duration(c.Minutes) * time.Minute
}

func (c Class) maxCalls() int { return max(1, c.Calls) }
