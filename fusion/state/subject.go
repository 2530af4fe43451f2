package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// subject declares all that the record does for one kind of object. Every part is optional.
type subject struct {
	commands commands
	events   events
	ops      ops
	again    resenders
	holder   fileHolder // set if its objects name files

	lifetimes expiry // ends objects whose time is over; it runs before any subject's retention
	retention expiry // deletes old objects

	earlierRulesOf func(c *change, version uint32) earlierRules // only the migration has it
}

type (
	commands map[command.Type]interface{ rule() commandRule }
	ops      map[op.Type]interface{ rule() opRule }
	// events has for each type of event the function that decodes its object.
	events map[string]func(kv.Source, kv.Key, []byte) any
	// resenders is keyed by the first word of a letter's About.
	resenders map[string]resender
)

// onCommand declares a command whose payload is a T.
type onCommand[T any] struct {
	run     func(*change, T) error // a *fusion.Error refuses the command
	isNew   bool                   // the previous release doesn't know it
	usesNew func(T) bool           // reports whether a payload has a field that the previous release doesn't know
	audit   string                 // the action of its audit entry; empty: it isn't audited
	class   Class
	reserve func(command.Command) ReserveUse // nil: it is refused on a full disk
	files   func(T) []string                 // must be on the disks of a majority first

	repeatable bool // applying it twice does no harm, so its request ID isn't kept
}

// onOp declares an op whose payload is a T. It waits for an upgrade if it has no handler for its origin.
type onOp[T any] struct {
	fromSite     opHandler[T]
	fromTerminal opHandler[T]          // at the home site; a terminal may speak only for its own unit
	fromHome     opHandler[T]          // at a terminal; the home site has checked who may say it
	vital        bool                  // it may use the disk's reserve, whatever its precedence
	brings       func(*op.Op) []string // the references for which other ops may wait
	files        func(T) []Attachment  // travel beside it

	// One of these says what it is on a thin link: the first if all its ops are alike.
	thin  op.Class
	claim func(T, crossing) op.Claim
}

// opHandler applies an op, which has the number seq in its origin's stream.
type opHandler[T any] func(c *change, x T, o *op.Op, seq uint64) error

// rulebook has the declarations of all subjects, without their type parameters.
type rulebook struct {
	commands map[command.Type]commandRule
	ops      map[op.Type]opRule
	events   events
	again    resenders
	holders  []fileHolder
	expiries []expiry

	earlierRulesOf func(c *change, version uint32) earlierRules
	earlier        earlierRules // nil unless the command is from the log of an earlier release
}

// newRulebook makes the rulebook. It panics if two subjects declare the same thing.
func newRulebook(subjects ...subject) *rulebook {
	b := &rulebook{
		commands: map[command.Type]commandRule{}, ops: map[op.Type]opRule{}, events: events{}, again: resenders{},
	}
	var retention []expiry
	for _, s := range subjects {
		for t, x := range s.commands {
			declare(b.commands, t, x.rule())
		}
		for t, x := range s.ops {
			declare(b.ops, t, x.rule())
		}
		for name, decode := range s.events {
			declare(b.events, name, decode)
		}
		for kind, resend := range s.again {
			declare(b.again, kind, resend)
		}
		if s.earlierRulesOf != nil {
			b.earlierRulesOf = s.earlierRulesOf
		}
		if s.holder != nil {
			b.holders = append(b.holders, s.holder)
		}
		if s.lifetimes.run != nil {
			b.expiries = append(b.expiries, s.lifetimes)
		}
		if s.retention.run != nil {
			retention = append(retention, s.retention)
		}
	}
	b.expiries = append(b.expiries, retention...)
	return b
}

func declare[K comparable, V any](all map[K]V, key K, v V) {
	if _, twice := all[key]; twice {
		panic(fmt.Sprintf("state: %v is declared twice", key))
	}
	all[key] = v
}
