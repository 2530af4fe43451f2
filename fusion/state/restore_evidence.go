package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// returnedEvidenceOp gives a restored site back what it had reported of its own people.
type returnedEvidenceOp struct {
	Notice     fusion.ID   `cbor:"1,keyasint"`
	Recipients []Recipient `cbor:"2,keyasint"`
}

// returnEvidence sends some of a child's recipients, and returns the next one, or 0.
func (c *change) returnEvidence(p pendingReturn) (next fusion.Number) {
	x := returnedEvidenceOp{Notice: p.Notice}
	list := listKey(p.Notice, recipientTag).Site(p.To)
	kv.Each(c, list, recipientKey(p.Notice, p.To, p.Next), ascending, func(_ kv.Key, r Recipient) bool {
		if len(x.Recipients) == maxReturned {
			next = r.Unit
		} else {
			x.Recipients = append(x.Recipients, r)
		}
		return next == 0
	})
	if len(x.Recipients) > 0 {
		c.sendReturn(op.EvidenceReturned, x, p.To)
	}
	return next
}

// takeReturnedEvidence restores confirmations, and the recipients who were entered after the backup. Without those,
// our tally would say that everybody has confirmed.
func (c *change) takeReturnedEvidence(x returnedEvidenceOp, o *op.Op, _ uint64) error {
	if err := c.checkReturn(o.Origin, len(x.Recipients)); err != nil || !c.awaitsReturns(o.Origin) {
		return err
	}
	if o.Origin != c.place().Parent {
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't the parent of this one", o.Origin)
	}
	n, err := c.notice(x.Notice)
	if err != nil {
		return errWaits{noticeRef(x.Notice)}
	}
	l := c.openList(n)
	for _, r := range x.Recipients {
		if err := r.check(); err != nil {
			return err
		}
		if r.Site == l.own.Site && n.Watched == 0 {
			l.restoreRecipient(r)
			if own, listed := l.get(r.Unit); listed && own.Name == r.Name {
				l.mergeAnswers(own, r.Answers)
			}
		}
	}
	l.close()
	return nil
}

func (l *recipientList) restoreRecipient(was Recipient) {
	old, listed := l.get(was.Unit)
	u, known := kv.Get[Unit](l.change, tUnit.Of(was.Unit))
	r := old
	switch {
	case listed && old.hasLostConfirmation(was):
	case listed, known && (u.Label() != was.Name || was.Confirmed.At == 0): // the usual listing deals with them
		return
	default:
		r = Recipient{Site: was.Site, Unit: was.Unit, Name: was.Name, Duty: was.Duty, Division: was.Division,
			Why: was.Why, Part: was.Part, MustConfirm: was.MustConfirm, Listed: was.Listed}
	}
	r.copyProofs(was)
	l.put(old, r)
	l.concerned = append(l.concerned, r.Unit)
}

func (r Recipient) hasLostConfirmation(was Recipient) bool {
	return r.Name == was.Name && r.Confirmed.At == 0 && was.Confirmed.At != 0
}

func (r *Recipient) copyProofs(from Recipient) {
	r.Sent, r.Delivered, r.Read, r.Confirmed = from.Sent, from.Delivered, from.Read, from.Confirmed
	if r.Reached() {
		r.Unreachable = ""
	}
}

// keepConfirmation keeps a restored site from erasing a confirmation before we have returned it. Only a reply to a text
// is ever taken back on purpose.
func (l *recipientList) keepConfirmation(r *Recipient, was Recipient) {
	if r.hasLostConfirmation(was) && was.Confirmed.Means != ByText &&
		treeOf(l.change).Members.Has(r.Site) && !l.mayHaveNewServer(r.Site) {
		r.copyProofs(was)
	}
}

// erasesEvidence reports whether a restored site would lower the counts of an ended notice, which nobody returns to it.
func (l *recipientList) erasesEvidence(old, t SiteTally) bool {
	return !l.notice.Open() && (t.Listed < old.Listed || t.Confirmed < old.Confirmed) &&
		ledger.Newer(rollOf(l.change, t.Site).Incarnation, firstIncarnation)
}
