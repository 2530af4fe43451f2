package checkup

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// The kinds of lines. A link's kind is the name of its bearer.
const (
	Trunk     = "trunk"
	Text      = "text"
	Radio     = "radio"
	DutyPhone = "duty_phone"
	Backup    = "backup"
	Device    = "device"

	DutyRoom    = "duty_room"
	AddressBook = "address_book"
)

// Thing is a link, a device or something else that can be probed.
type Thing struct{ Key, Kind, Name string }

// NewThing makes a Thing. Its identity must stay the same, and has the node's name if each node has its own.
func NewThing(kind, name string, identity ...any) Thing {
	key := kind
	for _, part := range identity {
		key += fmt.Sprint("/", part)
	}
	if len(key) > state.MaxCheckupText {
		key = fmt.Sprintf("%s/%x", kind, sha256.Sum256([]byte(key)))
	}
	return Thing{key, kind, fusion.Label(strings.TrimSpace(name), state.MaxCheckupText)}
}

// Probe tests one thing. Send returns soon after its context has ended.
type Probe struct {
	Thing
	Send func(context.Context) Finding
}

// Finding is what a probe has found. Its cause is a key of causes, which decides the result.
type Finding struct{ Cause, Detail string }

// Known returns a probe whose finding is clear without sending anything.
func Known(t Thing, cause, detail string) Probe {
	return Probe{t, func(context.Context) Finding { return Finding{cause, detail} }}
}

func (t Thing) line(node string) state.CheckupLine {
	return state.CheckupLine{Key: t.Key, Kind: t.Kind, Name: t.Name, Node: node, Result: state.CheckupPending}
}

// Words says whether the probe has passed, what it has found, and what to do.
func (f Finding) Words() (passed bool, found, do problem.Phrase) {
	c := causes[f.Cause]
	return c.result == state.CheckupPassed, c.found, c.do
}

func (f Finding) settle(l state.CheckupLine) state.CheckupLine {
	l.Result, l.Cause, l.Detail = causes[f.Cause].result, f.Cause, fusion.Label(f.Detail, state.MaxCheckupText)
	return l
}

// hasTurn reports whether a line's probe may be sent. Trunks call the same mobile, radios may share a group, and
// a duty room must keep a telephone free. So these go one by one, over all nodes.
func hasTurn(x state.Checkup, l state.CheckupLine) bool {
	if l.Kind != Trunk && l.Kind != Radio && l.Kind != DutyPhone {
		return true
	}
	for _, first := range x.Lines {
		if first.Kind == l.Kind && first.Result == state.CheckupPending {
			return first.Key == l.Key
		}
	}
	return false
}
