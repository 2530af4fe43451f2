package relay

import (
	"context"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/envelope"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Envelopes are encrypted letters on a USB stick that have the same readers: the sites that can decrypt them. Any other
// site that gets the stick can pass them on unread.
type Envelopes struct {
	Keys    map[fusion.Site][]byte `cbor:"1,keyasint"` // one envelope.Key, wrapped for each reader
	Letters []SealedLetter         `cbor:"2,keyasint"`
}

// SealedLetter is an encrypted bundle, and what any member may know of it.
type SealedLetter struct {
	ID         fusion.ID         `cbor:"1,keyasint"` // the same on every stick
	Dest       fusion.Site       `cbor:"2,keyasint"`
	Precedence fusion.Precedence `cbor:"3,keyasint"`
	Class      op.Class          `cbor:"4,keyasint"`
	Lifetime   uint32            `cbor:"5,keyasint,omitempty"` // seconds; 0: no limit
	Sealed     []byte            `cbor:"6,keyasint"`
}

// envelopeOctets limits the envelopes in one command. It is small, since the record stores each one several times.
const envelopeOctets = 32 << 10

// TakeEnvelopes imports the letters for this site, and passes the others on unread.
func (r *Relay) TakeEnvelopes(ctx context.Context, from fusion.Site, e Envelopes) (Imported, error) {
	own, others, err := r.openOwn(e)
	if err != nil {
		return Imported{}, err
	}
	out, err := r.Import(ctx, from, own)
	if err != nil {
		return out, err
	}
	if upgraded, err := state.Look(r.cfg.Record, (*state.View).Upgraded); !upgraded {
		out.Left += len(others) // a node of the previous release couldn't apply the command that passes them on
		return out, err
	}
	if err := r.passEnvelopes(ctx, from, Envelopes{e.Keys, others}, &out); err != nil {
		return out, fmt.Errorf("pass on: %w", err)
	}
	return out, r.sync()
}

// openOwn returns the bundles that are addressed to this site, and the other letters.
func (r *Relay) openOwn(e Envelopes) (own [][]byte, others []SealedLetter, _ error) {
	wrapped := e.Keys[r.cfg.Self]
	if wrapped == nil || r.cfg.Box == nil {
		return nil, e.Letters, nil
	}
	key, err := envelope.Unwrap(r.cfg.Box, wrapped)
	if err != nil {
		return nil, nil, err
	}
	for _, x := range e.Letters {
		if x.Dest != r.cfg.Self {
			others = append(others, x)
			continue
		}
		data, err := key.Open(x.Sealed)
		if err != nil {
			return nil, nil, err
		}
		own = append(own, data)
	}
	return own, others, nil
}

// passEnvelopes makes the record owe each letter to the sites that should get it from us, unless it does already.
func (r *Relay) passEnvelopes(ctx context.Context, from fusion.Site, e Envelopes, out *Imported) error {
	var readers tree.Set
	for s := range e.Keys {
		readers.Add(s)
	}
	var due []state.AddressedEnvelope
	for _, x := range e.Letters {
		r.mu.Lock()
		targets, err := r.letters.EnvelopeTargets(from, x.Dest, readers)
		r.mu.Unlock()
		if err != nil {
			return err
		}
		before := len(due)
		for _, to := range targets {
			if !r.passesOn(x.ID, to) {
				due = append(due, state.AddressedEnvelope{Letter: x.ID, To: to, Precedence: x.Precedence,
					Lifetime: x.Lifetime, Envelope: state.Envelope{Key: e.Keys[to], Sealed: x.Sealed, Class: x.Class}})
			}
		}
		switch {
		case len(targets) == 0:
			out.Left++
		case len(due) == before:
			out.Known++
		default:
			out.Passed++
		}
	}
	return r.commitEnvelopes(ctx, from, due)
}

// passesOn reports whether a letter is already on its way from here to a site. It reports false after an error, since
// passing a letter on twice does no harm.
func (r *Relay) passesOn(letter fusion.ID, to fusion.Site) bool {
	passes, _ := state.Look(r.cfg.Record, func(v *state.View) (bool, error) { return v.PassesOn(letter, to) })
	return passes
}

// commitEnvelopes gives each precedence its own commands, so that a full disk still takes the urgent ones.
func (r *Relay) commitEnvelopes(ctx context.Context, from fusion.Site, due []state.AddressedEnvelope) error {
	for len(due) > 0 {
		n, octets := 1, len(due[0].Envelope.Sealed)
		for ; n < min(len(due), state.MaxEnvelopes) && due[n].Precedence == due[0].Precedence; n++ {
			if octets += len(due[n].Envelope.Sealed); octets > envelopeOctets {
				break
			}
		}
		passing := state.EnvelopePassing{From: from, Envelopes: due[:n]}
		if err := r.commit(ctx, &queue.Proposal{Type: command.EnvelopePass, Payload: passing}); err != nil {
			return err
		}
		due = due[n:]
	}
	return nil
}
