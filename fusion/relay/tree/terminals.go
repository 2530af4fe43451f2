package tree

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A site lists its field terminals in its entry. So every member can take a terminal in when its home is dead, and
// none takes one that was revoked.

// Terminal is a field terminal that its home vouches for.
type Terminal struct {
	_        struct{} `cbor:",toarray"`
	Unit     fusion.Number
	Name     string
	Key, Box Key
}

// Terminals is an encoded list, which leaves an Entry comparable and quick to read.
type Terminals string

// ListTerminals encodes a list.
func ListTerminals(list []Terminal) Terminals {
	if b, err := command.Marshal(list); err == nil && len(list) > 0 {
		return Terminals(b)
	}
	return ""
}

// Find returns a unit's terminal.
func (t Terminals) Find(unit fusion.Number) (Terminal, bool) {
	var list []Terminal
	if t == "" || command.UnmarshalLoose([]byte(t), &list) != nil {
		return Terminal{}, false
	}
	if i := slices.IndexFunc(list, func(x Terminal) bool { return x.Unit == unit }); i >= 0 {
		return list[i], true
	}
	return Terminal{}, false
}

// MarshalBinary implements encoding.BinaryMarshaler, since the list is no text.
func (t Terminals) MarshalBinary() ([]byte, error) { return []byte(t), nil }

// UnmarshalBinary implements encoding.BinaryUnmarshaler.
func (t *Terminals) UnmarshalBinary(data []byte) error {
	*t = Terminals(data)
	return nil
}

// Outlook is what a field terminal knows of the tree: enough to find the sites above, and to recognise any member.
type Outlook struct {
	Above   []Host     `cbor:"1,keyasint" json:"above"`                       // the nearest first
	Root    Identity   `cbor:"2,keyasint" json:"root"`                        // it may be the home itself
	Revoked []Identity `cbor:"3,keyasint,omitempty" json:"revoked,omitempty"` // the latest
}

// Host is a site above a terminal's home.
type Host struct {
	Identity
	Name      string   `cbor:"3,keyasint"`
	Box       Key      `cbor:"4,keyasint,omitzero"`
	Addresses []string `cbor:"5,keyasint,omitempty"`
}

// Proves reports whether rolls, from the root's downwards, show that a site is a member.
func (o Outlook) Proves(id Identity, rolls []Statement) bool {
	if o.Root.Site == 0 || len(rolls) > MaxDepth || slices.Contains(o.Revoked, id) {
		return false
	}
	vouchesFor := func(next Identity) bool { return next == o.Root }
	for _, s := range rolls {
		roll, err := s.Roll()
		if err != nil || s.Kind != RollKind || !vouchesFor(s.By) || !s.Valid() || slices.Contains(o.Revoked, s.By) {
			return false
		}
		vouchesFor = roll.Lists
	}
	return vouchesFor(id)
}
