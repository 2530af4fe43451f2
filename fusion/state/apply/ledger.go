package apply

import (
	"cmp"
	"crypto/sha256"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// This file joins the machine to the ledger, the account of the ops that each site is owed and has sent. Handlers send
// an op with Send. The ledger calls back through host, above all to apply an op that has arrived.

// Ledger returns the account with the other sites, for the command that is being applied.
func (c *Change) Ledger() *ledger.Ledger {
	self := c.Self()
	return &ledger.Ledger{Overlay: c.Overlay, Host: host{c}, Self: self.Number, Incarnation: c.sendingIncarnation(),
		HLC: c.Cmd.HLC, At: c.Cmd.At, Jumps: c.Cmd.Jumps, Forwarding: &c.Counters.Transit}
}

// Send sends an op to other sites, directly or as a circular. It skips sites that are unknown or cut out (revoked).
func (c *Change) Send(l ledger.Letter, payload any, to []fusion.Site) {
	if to = c.sendBySpokesperson(l, payload, c.addressees(to)); len(to) == 0 {
		return
	}
	l.Op.Payload = c.Encode(payload)
	circular, direct := c.splitAudience(l.Op.Type, to)
	if len(direct) > 0 {
		if len(to) == 1 && l.Op.ID == c.OpID(l.About) && state.ThinNeighbours(c, c.Self().Number).Has(to[0]) {
			l.Op.ID = c.thinID(to[0]) // the neighbour can compute this ID, so the thin link needn't carry it
		}
		c.countUnshown(l.Op, payload, direct)
		c.Ledger().Send(l, direct)
	}
	if !circular.Empty() {
		c.sendCircular(l, circular)
	}
}

// OpID derives the ID of an op from the command and its subject, so that it is the same on every node.
func (c *Change) OpID(about string) fusion.ID {
	sum := sha256.Sum256(append(append([]byte("op\x00"), c.Cmd.ID[:]...), about...))
	return fusion.ID(sum[:16])
}

// AnswerID is OpID for an op with which several sites may answer the same op. With equal IDs the destination
// would take all but the first for repeats.
func (c *Change) AnswerID(about string) fusion.ID {
	return c.OpID(about + " from " + state.SiteName(c.Self().Number))
}

// OwnOpID is AnswerID for an op that also differs by its destination.
func (c *Change) OwnOpID(about string, dest fusion.Site) fusion.ID {
	return c.OpID(about + " from " + state.SiteName(c.Self().Number) + " to " + state.SiteName(dest))
}

// host is the state machine as the ledger sees it.
type host struct{ *Change }

// Apply implements ledger.Host. It applies an op under its ID, on an overlay of its own, so that a refused op
// leaves only its outcome and an audit entry.
func (h host) Apply(o *op.Op, seq uint64, note string) ledger.Outcome {
	c := h.Change
	cmd := command.Command{Version: command.Version, Type: command.RelayTake, ID: o.ID, HLC: c.Cmd.HLC, At: c.Cmd.At,
		Jumps: c.Cmd.Jumps, By: state.ForeignName(o.By, o.Origin)}
	var author fusion.Site
	if seq&op.CircularBit != 0 {
		author = o.Origin
		// If another site's circular has used this ID, the op gets a derived one, so that it isn't taken for a repeat.
		if other := c.usedByOtherSite(o); other.Origin != 0 && !other.Object {
			cmd.ID = o.ID.Derive(state.SiteName(author))
		}
	}
	if _, done := storedResult(c, c.Counters, cmd); done {
		return ledger.Outcome{} // the op came before, under another sequence number
	}
	verdict := c.verdictOnOp(o, note)
	cmd.Verdicts = forOp(verdict, cmd.ID, o)
	inner := &Change{Overlay: kv.NewOverlay(c.Overlay), Rules: c.Rules, Cmd: cmd, Counters: c.Counters, circularOf: author}
	err := inner.runOp(o, seq)
	c.Fail(inner.Failed())
	if errors.Is(err, state.ErrNeedsUpgrade) {
		err = state.ErrWaits{Ref: versionRef(state.VersionOf(c) + 1)}
	}
	if waits := (state.ErrWaits{}); errors.As(err, &waits) {
		if c.awaitsLostRecipient(o, waits.Ref) {
			if told := c.tellMessageRefused(o); told {
				c.Set(toldRefusedKey(o), kv.Present)
			}
		}
		return ledger.Outcome{Waits: waits.Ref, Note: string(verdict)}
	}
	if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
		c.refuseOp(o, inner, refusal)
		return ledger.Outcome{Refused: true}
	}
	c.Fail(err)
	inner.inferRelease(o) // the op may prove which version its site runs
	if o.Type != op.UnitFixed {
		inner.storeResult(state.Result{})
	}
	inner.Merge(c.Overlay)
	c.Counters = inner.Counters
	c.events = append(c.events, inner.events...)
	return ledger.Outcome{Brings: c.refsOf(o)}
}

func (c *Change) refuseOp(o *op.Op, tried *Change, refusal *fusion.Error) {
	cmd := tried.Cmd
	inner := &Change{Overlay: c.Overlay, Rules: c.Rules, Cmd: cmd, Counters: c.Counters, circularOf: tried.circularOf}
	inner.storeResult(state.Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail})
	inner.tellRefused(o, refusal)
	c.tellMessageRefused(o)
	if o.Type == op.CircularVouched {
		c.tellUnshown(o.Inside())
	}
	c.auditRefusedOp(o, refusal)
}

func (c *Change) auditRefusedOp(o *op.Op, refusal *fusion.Error) {
	c.AppendAudit(state.Audit{By: state.ForeignName(o.By, o.Origin), Action: "relay.refused", Target: o.ID.String(),
		Result: refusal.Reason, From: "site " + state.SiteName(o.Origin), Detail: refusal.Detail})
}

// Store implements ledger.Host: it returns how many octets of ops may wait for a site.
func (h host) Store(s fusion.Site) int64 { return cmp.Or(h.PeerOf(s).Store, state.DefaultStore) }

// Met implements ledger.Host: it notes the incarnation of a site whose op has come.
func (h host) Met(s fusion.Site, incarnation uint64) {
	if h.IsProvisionalSender(incarnation) {
		return
	}
	if state.TracksLineage(h, s) {
		h.noteOpIncarnation(s, incarnation)
	} else if ledger.Newer(incarnation, h.PeerOf(s).Incarnation) {
		h.notePeerIncarnation(s, incarnation)
	}
}
