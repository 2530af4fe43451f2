package relay

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/state"
)

// A field terminal that was cut out gets no link, and the record takes none of its letters. But its key is still
// known, so its calls for help go to Config.Help. Nothing is acknowledged, and the terminal repeats them.

// OwedCalls returns the bundles for a site that may be calls for help, the newest last.
func (r *Relay) OwedCalls(to fusion.Site) (bundles [][]byte, _ error) {
	owed, err := r.owed(to)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(owed, func(a, b queue.Letter) int { return cmp.Compare(a.Key.Seq, b.Key.Seq) })
	for _, x := range owed {
		data, err := r.Bundle(x.Key)
		if err != nil {
			return nil, err
		}
		if o, _, _ := opIn(data); o != nil && callOf(o).MayBeForHelp() {
			bundles = append(bundles, data)
		}
	}
	return bundles, nil
}

// HearRefused takes a bundle of a terminal that has no link, if it may be a call for help that the record lacks.
func (r *Relay) HearRefused(data []byte) {
	if o, name := r.terminalsOp(data); name != "" {
		r.hear(o, callOf(o), name)
	}
}

// HearCarried is HearRefused for the bundles of a terminal's file that was refused. It counts the calls that it sounds.
// They need no known key: somebody has brought the file here, and a site above forgets a revoked terminal's key.
func (r *Relay) HearCarried(from fusion.Site, bundles [][]byte) (calls int) {
	for _, data := range bundles {
		o, name := r.terminalsOp(data)
		if o == nil || o.Origin != from {
			continue
		}
		c := callOf(o)
		if name == "" { // an unverified call mustn't join the alert of the terminal that holds this number
			c.Unit, c.Device, name = 0, "file of "+c.Device, c.Unit.String()
		}
		if r.hear(o, c, name) {
			calls++
		}
	}
	return calls
}

// terminalsOp returns a terminal's op, or nil. name is empty unless a terminal that is known here has signed it.
func (r *Relay) terminalsOp(data []byte) (_ *op.Op, name string) {
	o, letter, voucher := opIn(data)
	if o == nil || !o.Origin.Terminal() {
		return nil, ""
	}
	terminal, known := state.Find(r.cfg.Record, (*state.View).Peer, o.Origin)
	if !known || !r.isGenuine(o, letter, voucher, terminal.Key) {
		return o, ""
	}
	return o, cmp.Or(terminal.Name, o.Origin.Unit().String())
}

// hear passes a terminal's call to Config.Help, unless the record has it already. It reports whether Help took it.
func (r *Relay) hear(o *op.Op, c help.Call, name string) bool {
	c.Claims = "野外终端 " + name // "field terminal"
	_, came := state.Find(r.cfg.Record, (*state.View).Message, o.ID)
	_, raised := state.Find(r.cfg.Record, (*state.View).AlertOfRequest, o.ID)
	_, heard := state.Find(r.cfg.Record, (*state.View).AlertOfRequest, c.ID)
	return !came && !raised && !heard && r.cfg.Help != nil && r.cfg.Help(c)
}

// opIn returns a bundle's op unverified, or nil. voucher is 0 if its author has signed the letter.
func opIn(data []byte) (o *op.Op, letter []byte, voucher fusion.Site) {
	b, err := bundle.Decode(data, bundle.Limits{})
	if err != nil {
		return nil, nil, 0
	}
	l, content, err := op.Read(b.Payload())
	if err != nil {
		return nil, nil, 0
	}
	o, _ = content.(*op.Op)
	return o, b.Payload(), l.Voucher()
}

// isGenuine checks the author's signature, or our own for a letter that has come by a thin link.
func (r *Relay) isGenuine(o *op.Op, letter []byte, voucher fusion.Site, key ed25519.PublicKey) bool {
	if voucher == r.cfg.Self {
		own, err := op.Vouch(o, r.cfg.Self, r.cfg.Key)
		return err == nil && bytes.Equal(own, letter)
	}
	_, err := op.Open(letter, func(fusion.Site) ed25519.PublicKey { return key }, nil)
	return err == nil
}

func callOf(o *op.Op) help.Call {
	words, isAlert := state.WordsIn(o)
	unit := o.Origin.Unit()
	return help.Call{ID: o.ID.Derive("call of " + unit.String()), Device: "ended terminal " + unit.String(), Unit: unit,
		Key: isAlert, Text: words.Text, Note: help.LoggedOut, Lat: words.Lat, Lon: words.Lon}
}

func (r *Relay) isCutTerminal(s fusion.Site) bool {
	p, _ := state.Find(r.cfg.Record, (*state.View).Peer, s)
	return s.Terminal() && p.Cut != 0
}

// listenOnly runs the thin link of a terminal that was cut out, until it is enrolled again. The queues don't learn of
// the link, so it sends only what its framing needs.
func (r *Relay) listenOnly(s *thinSession, cfg thin.Config) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx == nil || r.stopped {
		s.link.Close("this node does not carry")
		return
	}
	cfg.Tell = func(in queue.Input) {
		if x, is := in.(queue.Received); is {
			r.HearRefused(x.Bundle.Data)
		}
	}
	ctx := r.ctx
	s.open, s.end, s.refused = &openLink{anyLink: s.link}, thin.New(cfg), true
	r.running.Go(func() { s.run(ctx) })
	r.running.Go(func() {
		defer s.link.Close("the terminal isn't listened to any more")
		for r.isCutTerminal(s.link.Neighbour()) {
			select {
			case <-time.After(syncEvery):
			case <-s.link.Done(): // also when ctx ends
				return
			}
		}
	})
}
