package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Draft is the letter that an unsent message, order or warning would become. It lets Preview tell the writer how long
// it would wait.
type Draft struct {
	Letter Letter
	Claim  op.Claim
}

// draftTypes are the ops that bring a message, an order or a warning.
var draftTypes = []op.Type{op.MessageSent, op.MailSent, op.OrderChanged, op.NoticeSent}

// Drafts returns one letter for each of some neighbours that something unsent would go to. before is the record as it
// is, and after is the record as if it were sent: see state.View.WithRelayed and state.View.After.
func Drafts(before, after *state.View, neighbours []fusion.Site) (drafts []Draft, _ error) {
	self, err := before.Site()
	incarnation, sendingErr := before.SendingIncarnation()
	if err = cmp.Or(err, sendingErr); err != nil {
		return nil, err
	}
	for _, dest := range neighbours {
		streams, streamsErr := before.Streams(dest)
		var last uint64
		for _, s := range streams {
			if s.Incarnation == incarnation {
				last = s.Last
			}
		}
		added, err := after.Outgoing(dest, incarnation, last+1, pageSize)
		if err = cmp.Or(err, streamsErr); err != nil {
			return nil, err
		}
		for _, x := range added {
			o, opErr := after.Op(x.ID)
			claim, err := claimOf(after, &o, dest)
			if err = cmp.Or(opErr, err); err != nil {
				return nil, err
			}
			switch previous := len(drafts) - 1; {
			case x.FastOnly || !slices.Contains(draftTypes, o.Inside().Type):
			case previous >= 0 && drafts[previous].Letter.Dest == dest: // an order has arrived only with both its ops
				drafts[previous].Letter.Size += x.Size
				drafts[previous].Claim.Octets += claim.Octets
			default:
				key := Key{Dest: dest, Kind: op.OpLetter, Author: self.Number}
				// An estimate needs none of these, and a draft goes to other nodes.
				claim.For, claim.Readers, claim.Needs, claim.Names = tree.Set{}, tree.Set{}, nil, nil
				drafts = append(drafts, Draft{Letter{Key: key, Precedence: x.Precedence, Size: x.Size}, claim})
			}
		}
	}
	return drafts, nil
}

// Preview returns the ThinWay that a letter would have if it were offered now. It changes nothing.
func (m *Machine) Preview(d Draft) (ThinWay, bool) {
	e := &queuedLetter{Letter: d.Letter, claim: &d.Claim}
	if e.Precedence > fusion.Routine || !m.dependsOnThin(e) {
		return ThinWay{}, false
	}
	m.budget.trial().admit(e, m.thinLinkTo(e.Dest), m.now)
	return m.thinWay(e), true
}
