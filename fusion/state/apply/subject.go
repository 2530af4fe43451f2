package apply

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Subject declares all that the record does for one kind of object. Every part is optional.
type Subject struct {
	Commands Commands
	Events   Events
	Ops      Ops
	Again    Resenders  // send its objects again to a site that has lost them in a restore
	Holder   fileHolder // set if its objects name files

	Lifetimes Expiry // ends objects whose time is over; it runs before any subject's retention
	Retention Expiry // deletes old objects

	Hooks func(on *Hooks) // adds its work to the commands of other subjects
}

type (
	Commands map[command.Type]interface{ rule() commandRule }
	Ops      map[op.Type]interface{ rule() opRule }
	// Events has for each type of event the function that decodes its object, which is an EventOf.
	Events map[string]func(kv.Source, kv.Key, []byte) any
	// Resenders is keyed by the kind of object, such as "alert": the first word of a lost letter's About.
	Resenders map[string]resender
)

// OnCommand declares a command whose payload is a T.
type OnCommand[T any] struct {
	Run     func(*Change, T) error           // a *fusion.Error refuses the command
	IsNew   bool                             // the previous release doesn't know it
	UsesNew func(T) bool                     // reports whether a payload has a field that the previous release doesn't know
	Audit   string                           // the action of its audit entry; empty: it isn't audited
	Class   Class                            // what a node without a quorum does with it; by default it is refused
	Reserve func(command.Command) ReserveUse // nil: it is refused on a full disk
	Files   func(T) []string                 // must be on the disks of a majority first

	Repeatable bool // applying it twice does no harm, so its request ID isn't kept
}

// OnOp declares an op whose payload is a T. It waits for an upgrade if it has no handler for its origin.
type OnOp[T any] struct {
	FromSite     opHandler[T]
	FromTerminal opHandler[T]               // at the home site; a terminal may speak only for its own unit
	FromHome     opHandler[T]               // at a terminal; the home site has checked who may say it
	Vital        bool                       // it may use the disk's reserve, whatever its precedence
	Brings       func(*op.Op) []string      // the objects that it makes known, such as a UnitRef; other ops may wait for them
	Files        func(T) []state.Attachment // travel beside it

	// Set one of these. They say how urgently it crosses a thin link: Thin for all ops of the type, Claim for each op.
	Thin  op.Class
	Claim func(T, Crossing) op.Claim
}

// opHandler applies an op, which has the number seq in its origin's stream.
type opHandler[T any] func(c *Change, x T, o *op.Op, seq uint64) error
