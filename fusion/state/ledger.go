package state

import (
	"cmp"
	"crypto/sha256"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// host is the state machine as the ledger sees it.
type host struct{ *change }

// ledger returns the account with the other sites, for the command that is being applied.
func (c *change) ledger() *ledger.Ledger {
	self := c.self()
	return &ledger.Ledger{Overlay: c.Overlay, Host: host{c}, Self: self.Number, Incarnation: c.sendingIncarnation(),
		HLC: c.cmd.HLC, At: c.cmd.At, Jumps: c.cmd.Jumps, Forwarding: &c.counters.Transit}
}

// send sends an op to other sites, as far as they are addressees.
func (c *change) send(l ledger.Letter, payload any, to []fusion.Site) {
	if to = c.sendBySpokesperson(l, payload, c.addressees(to)); len(to) == 0 {
		return
	}
	l.Op.Payload = c.Encode(payload)
	circular, direct := c.splitAudience(l.Op.Type, to)
	if len(direct) > 0 {
		if len(to) == 1 && l.Op.ID == c.opID(l.About) && thinNeighbours(c, c.self().Number).Has(to[0]) {
			l.Op.ID = c.thinID(to[0]) // nothing refers to this ID, and it would fill a fifth of a short message
		}
		c.countUnshown(l.Op, payload, direct)
		c.ledger().Send(l, direct)
	}
	if !circular.Empty() {
		c.sendCircular(l, circular)
	}
}

// opID derives the ID of an op from the command and its subject, so that it is the same on every node.
func (c *change) opID(about string) fusion.ID {
	sum := sha256.Sum256(append(append([]byte("op\x00"), c.cmd.ID[:]...), about...))
	return fusion.ID(sum[:16])
}

// answerID is opID for an op with which several sites may answer the same op. With equal IDs the destination
// would take all but the first for repeats.
func (c *change) answerID(about string) fusion.ID {
	return c.opID(about + " from " + siteName(c.self().Number))
}

// Store implements ledger.Host: it returns how many octets of ops may wait for a site.
func (h host) Store(s fusion.Site) int64 { return cmp.Or(h.peerOf(s).Store, DefaultStore) }

// Met implements ledger.Host: it notes the incarnation of a site whose op has come.
func (h host) Met(s fusion.Site, incarnation uint64) {
	if h.isProvisionalSender(incarnation) {
		return
	}
	if tracksLineage(h, s) {
		h.noteOpIncarnation(s, incarnation)
	} else if ledger.Newer(incarnation, h.peerOf(s).Incarnation) {
		h.notePeerIncarnation(s, incarnation)
	}
}

// Apply implements ledger.Host. It applies an op under its ID, on an overlay of its own, so that a refused op
// leaves only its outcome and an audit entry.
func (h host) Apply(o *op.Op, seq uint64, note string) ledger.Outcome {
	c := h.change
	cmd := command.Command{Version: command.Version, Type: command.RelayTake, ID: o.ID, HLC: c.cmd.HLC, At: c.cmd.At,
		Jumps: c.cmd.Jumps, By: foreignName(o.By, o.Origin)}
	var author fusion.Site
	if seq&op.CircularBit != 0 {
		author = o.Origin
		if other := c.usedByOtherSite(o); other.Origin != 0 && !other.Object {
			cmd.ID = o.ID.Derive(siteName(author))
		}
	}
	if _, done := storedResult(c, c.counters, cmd); done {
		return ledger.Outcome{} // it came before, under another number
	}
	verdict := c.verdictOnOp(o, note)
	cmd.Verdicts = verdict.forOp(cmd.ID, o)
	inner := &change{Overlay: kv.NewOverlay(c.Overlay), rules: c.rules, cmd: cmd, counters: c.counters, circularOf: author}
	err := inner.runOp(o, seq)
	c.Fail(inner.Failed())
	if errors.Is(err, errNeedsUpgrade) {
		err = errWaits{versionRef(clusterVersion(c) + 1)}
	}
	if waits := (errWaits{}); errors.As(err, &waits) {
		if c.awaitsLostRecipient(o, waits.ref) && c.tellMessageRefused(o) {
			c.Set(toldRefusedKey(o), kv.Present)
		}
		return ledger.Outcome{Waits: waits.ref, Note: string(verdict)}
	}
	if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
		c.refuseOp(o, inner, refusal)
		return ledger.Outcome{Refused: true}
	}
	c.Fail(err)
	inner.inferRelease(o) // the op may prove which version its site runs
	if o.Type != op.UnitFixed {
		inner.storeResult(Result{})
	}
	inner.Merge(c.Overlay)
	c.counters = inner.counters
	c.events = append(c.events, inner.events...)
	return ledger.Outcome{Brings: c.refsOf(o)}
}

func (c *change) refuseOp(o *op.Op, tried *change, refusal *fusion.Error) {
	cmd := tried.cmd
	inner := &change{Overlay: c.Overlay, rules: c.rules, cmd: cmd, counters: c.counters, circularOf: tried.circularOf}
	inner.storeResult(Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail})
	inner.tellRefused(o, refusal)
	c.tellMessageRefused(o)
	c.auditRefusedOp(o, refusal)
}

func (c *change) auditRefusedOp(o *op.Op, refusal *fusion.Error) {
	c.appendAudit(Audit{By: foreignName(o.By, o.Origin), Action: "relay.refused", Target: o.ID.String(),
		Result: refusal.Reason, From: "site " + siteName(o.Origin), Detail: refusal.Detail})
}

func foreignName(name string, s fusion.Site) string { return name + "@" + siteName(s) }
