package queue

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// Key identifies a letter for one destination. A newer void or acknowledgement replaces the older one with
// the same Key. A void is a letter that names sequence numbers whose ops will never come.
type Key struct {
	Dest        fusion.Site
	Kind        op.Kind
	Author      fusion.Site // the site that wrote it
	Incarnation uint64
	Seq         uint64 // an op's number, otherwise 0
}

// Letter is a letter that waits for one destination.
type Letter struct {
	Key
	Op         fusion.ID // of one of our own ops
	Precedence fusion.Precedence
	Size       int         // approximate octets
	Ends       time.Time   // end of its lifetime; zero: none
	From       fusion.Site // the neighbour that brought it; 0: it is ours
	Mark       uint64      // for a void or an acknowledgement: a higher mark replaces a lower one
	FastOnly   bool        // no thin bearer may carry it
}

// LinkID identifies one link to one neighbour.
type LinkID uint64

// Contact is a planned period with a link to a neighbour.
type Contact struct {
	Neighbour fusion.Site
	Profile   bearer.Profile
	From, To  time.Time
}

// Input is one thing that happened: one of the types below.
type Input interface{ apply(m *Machine) }

// The inputs.
type (
	// Offer queues a letter. Offering it again changes nothing, unless its Mark is higher: then it replaces
	// the old one.
	Offer struct{ Letter Letter }
	// Withdraw removes a letter: it was acknowledged end to end, or must not be sent any more.
	Withdraw struct{ Key Key }
	// GiveUp is Withdraw for an op that has expired, or that a later one replaces.
	GiveUp struct{ Key Key }
	// LinkUp says that a link to a neighbour is up.
	LinkUp struct {
		Link      LinkID
		Neighbour fusion.Site
		Profile   bearer.Profile
		// For a foreign node: the sites that it brings bundles to; none: it only sends to us.
		Carries []fusion.Site
		// Streams says that the link's device has a stream, which serves it if the neighbour's release reads that.
		Streams bool
	}
	// Weather reports a link's present rate and delay. Delivery estimates use them at once; the choice of
	// bearers follows once they are clearly worse, or clearly better for a while.
	Weather struct {
		Link  LinkID
		Rate  int64         // bit/s
		Delay time.Duration // one way
	}
	// Carries says to which sites a foreign node brings bundles now.
	Carries struct {
		Link  LinkID
		Sites []fusion.Site
	}
	// LinkDown says that a link is gone.
	LinkDown struct{ Link LinkID }
	// Received is what arrived on a link: a frame, or on a link of whole bundles a bundle or its answer.
	Received struct {
		Link   LinkID
		Data   []byte // the frame; nil: Bundle is used instead
		Bundle bearer.Bundle
	}
	// Room says that a link can take another frame. It is answered by one Send, now or as soon as there is
	// something to send.
	Room struct {
		Link LinkID
		Full int // how many of the least urgent levels have no room. More urgent frames may still go
	}
	// Left says that a transfer has left a thin link: the layer below sent it, or knows that it arrived. From
	// then on we wait for its acknowledgement.
	Left struct {
		Link     LinkID
		Transfer uint64
	}
	// Heard says that a signed letter has arrived from a site behind a foreign node.
	Heard struct{ Site fusion.Site }
	// Taken says that an arrived transfer is in the record.
	Taken struct {
		Link     LinkID
		Transfer uint64
	}
	// Reject says that an arrived transfer isn't in the record, and whether it may be sent again.
	Reject struct {
		Link     LinkID
		Transfer uint64
		Later    bool
	}
	// Routes lists the neighbours that forward to each destination, the best first.
	Routes struct {
		To   map[fusion.Site][]fusion.Site
		Tree tree.Routes
	}
	// Plan lists the planned contacts.
	Plan struct{ Contacts []Contact }
	// Elsewhere lists the sites that other nodes of this site have fast links to. Thin links from here then
	// carry only flash to them.
	Elsewhere struct{ Sites []fusion.Site }
	// Tick lets time pass.
	Tick struct{}
)

// Output is something to do: one of the types below.
type Output interface{ output() }

// The outputs.
type (
	// Send puts a frame on a link, or on a link of whole bundles a bundle or an answer. Those of one level
	// stay in order.
	Send struct {
		Link   LinkID
		Level  fusion.Precedence
		Data   []byte // the frame; nil: Bundle is used instead
		Bundle bearer.Bundle
		Urgent bool // Data is part of a flash letter, or a more urgent one
	}
	// Arrived is a complete bundle from a neighbour. It is answered by Taken or Reject.
	Arrived struct {
		Link      LinkID
		Transfer  uint64
		Neighbour fusion.Site
		Bundle    []byte
		Bare      bool // Bundle is only its letter, which is for this site
	}
	// Handed says that a neighbour has a letter in its record, or that the letter was repeated often enough.
	Handed struct {
		Key       Key
		Neighbour fusion.Site
	}
	// Drop says that a thin link need not finish a transfer, because its op was withdrawn. It is still
	// answered by Left.
	Drop struct {
		Link     LinkID
		Transfer uint64
	}
	// Met says that a neighbour has said Hello on a link.
	Met struct {
		Link      LinkID
		Neighbour fusion.Site
	}
	// Break closes a link whose other end broke the protocol.
	Break struct {
		Link   LinkID
		Reason string
	}
)

func (Send) output()    {}
func (Arrived) output() {}
func (Handed) output()  {}
func (Drop) output()    {}
func (Met) output()     {}
func (Break) output()   {}

// Choice is one bearer that a letter could go by.
type Choice struct {
	Neighbour fusion.Site
	Bearer    string
	Link      LinkID        // 0: the contact is only planned
	Ahead     int64         // octets that are sent first
	Place     int           // its place in the line of a thin link, from 1; 0: none. Only Expect counts it
	Expected  time.Duration // time until delivery
}

// Decision says how a letter is sent, and why.
type Decision struct {
	Key        Key
	Precedence fusion.Precedence
	Size       int
	Chosen     []Choice // none: it waits for a bearer
	Others     []Choice
	Handed     fusion.Site // the neighbour that has it already, or 0

	Held string // why no link that is up may carry it; empty: none is up

	Sent  string        // the thin bearer that sent it, while its acknowledgement is awaited; empty: none
	Again time.Duration // time until it is repeated in that case
}

// String explains the decision to people in one line.
func (d Decision) String() string {
	prefix := fmt.Sprintf("%s, %d octets to site %d: ", d.Precedence, d.Size, d.Key.Dest)
	switch {
	case d.Handed != 0 && d.Handed == d.Key.Dest:
		return prefix + "it has it; its acknowledgement is on the way"
	case bearer.IsForeign(d.Handed):
		return prefix + "a node of others has it and forwards it"
	case d.Handed != 0:
		return prefix + fmt.Sprintf("site %d has it and forwards it", d.Handed)
	case d.Sent != "":
		return prefix + fmt.Sprintf("sent by %s; not acknowledged yet, else again in %s", d.Sent, d.Again.Round(time.Second))
	case len(d.Chosen) == 0:
		return prefix + "held: " + cmp.Or(d.Held, "no bearer is up, and none is planned")
	}
	out := prefix + describeChoices(d.Chosen, " and ")
	if len(d.Others) > 0 {
		out += "; not " + describeChoices(d.Others, ", ")
	}
	return out
}

func describeChoices(choices []Choice, separator string) string {
	var all []string
	for _, c := range choices {
		through := fmt.Sprintf("site %d", c.Neighbour)
		if bearer.IsForeign(c.Neighbour) {
			through = "a node of others"
		}
		s := fmt.Sprintf("%s through %s in %s, %d octets ahead", c.Bearer, through, c.Expected.Round(time.Millisecond), c.Ahead)
		if c.Link == 0 {
			s = fmt.Sprintf("held for %s to site %d, there in %s", c.Bearer, c.Neighbour, c.Expected.Round(time.Second))
		}
		all = append(all, s)
	}
	return strings.Join(all, separator)
}
