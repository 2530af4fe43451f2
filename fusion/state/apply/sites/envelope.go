package sites

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// An envelope is an encrypted letter from a USB stick. This file sends it on to the site that it is for, which
// keeps it in the record for the relay to open.

const maxWrapped = 256 // octets of an Envelope's key

func passEnvelopes(c *apply.Change, x state.EnvelopePassing) error {
	if len(x.Envelopes) > state.MaxEnvelopes {
		return refuse.Bad("bad_payload", "at most %d envelopes at once", state.MaxEnvelopes)
	}
	for _, e := range x.Envelopes {
		if err := checkEnvelope(e.Envelope); err != nil {
			return err
		}
		switch {
		case !e.Precedence.Valid() || !e.To.Valid():
			return refuse.Bad("bad_payload", "an envelope needs a site and a precedence")
		case e.To == c.Self().Number:
			c.Save(state.EnvelopesKey().ID(e.Letter), state.KeptEnvelope{Envelope: e.Envelope, From: x.From, Came: c.At()})
		default:
			sendEnvelope(c, e)
		}
	}
	return nil
}

func sendEnvelope(c *apply.Change, e state.AddressedEnvelope) {
	about := state.EnvelopeRef(e.Letter)
	o := op.Op{ID: c.AnswerID(about + " to " + state.SiteName(e.To)), Type: op.EnvelopePassed,
		Precedence: uint8(e.Precedence),
		Lifetime:   e.Lifetime}
	c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, e.Envelope, []fusion.Site{e.To})
}

func takeEnvelope(c *apply.Change, e state.Envelope, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if err := checkEnvelope(e); err != nil {
		return err
	}
	c.Save(state.EnvelopesKey().ID(o.ID), state.KeptEnvelope{Envelope: e, From: o.Origin, Came: c.At()})
	return nil
}

func checkEnvelope(e state.Envelope) error {
	if len(e.Key) > maxWrapped || len(e.Sealed) > state.MaxSealed {
		return refuse.Bad("bad_payload", "an envelope has at most %d octets", state.MaxSealed)
	}
	return nil
}

// envelopeClaim says how an envelope crosses a thin link: only a call for help or people's words do.
func envelopeClaim(e state.Envelope, o apply.Crossing) op.Claim {
	if e.Class != op.Help && e.Class != op.Words {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: e.Class, Subject: state.EnvelopeRef(o.ID)}
}

// envelopeReserve lets a command use the disk's reserve if it has only flash letters.
func envelopeReserve(cmd command.Command) apply.ReserveUse {
	x, _ := apply.Payload[state.EnvelopePassing](cmd) // an unreadable one is refused, and takes no room
	for _, e := range x.Envelopes {
		if !e.Precedence.Above(fusion.Immediate) {
			return apply.NoReserve
		}
	}
	return apply.WholeReserve
}

// envelopesBefore lists old envelopes. It reads all, since the record keeps only the few that can't be opened.
func envelopesBefore(r kv.Source, until state.Millis, limit int) (old []kv.Key) {
	for _, k := range kv.Keys(r, state.EnvelopesKey(), kv.NoLimit) {
		if e, _ := kv.Get[state.KeptEnvelope](r, k); e.Came < until && len(old) < limit {
			old = append(old, k)
		}
	}
	return old
}

func forgetEnvelopes(c *apply.Change, until state.Millis, limit *int) {
	old := envelopesBefore(c, until, *limit)
	*limit -= len(old)
	c.Delete(old...)
}
