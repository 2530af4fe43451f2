package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// replyWait is how long somebody whose telephone hasn't rung may take to answer a text, before their deputy is asked.
const replyWait = 2 * time.Minute

// mayStillReply reports whether it is too early to tell a deputy that a person can't be reached.
func (p *person) mayStillReply(now time.Time) bool {
	texted := p.text.UnderWay() || p.text.Outcome == state.AttemptSent
	rang := p.call.Outcome == state.AttemptNoAnswer || p.call.Outcome == state.AttemptAnswered
	return texted && !rang && now.Sub(p.listedAt) < replyWait
}

// addDeputy asks a person's deputy to stand in, and lists the deputy if necessary.
func (d *deadlines) addDeputy(v *state.View, p *person) error {
	duty, err := d.onDuty()
	deputy := duty.Deputy(p.contact, p.Duty)
	if !d.order.IsZero() { // an order's call list ignores the duty roster
		deputy = p.contact.Deputy
	}
	if deputy == 0 || err != nil {
		return err
	}
	u, err := v.Unit(deputy)
	deleted := err != nil && fusion.FaultOf(err) == fusion.NotFound
	if u.Revoked || deleted {
		return nil
	}
	contact, err2 := v.Contact(u.Number)
	d.deputies = append(d.deputies, state.Recipient{Unit: u.Number, Name: u.Label(), Duty: contact.Duty,
		Division: cmp.Or(contact.Division, p.Division), Why: state.AsDeputy, Part: p.Part, Rule: p.Rule})
	d.addFinding(u.Number, state.FoundStandIn, p.Unit)
	d.addFinding(p.Unit, state.FoundDeputy, u.Number)
	return cmp.Or(err, err2)
}

// onlyDeputy reports whether a person who must confirm does so only for somebody else. Such a person has no
// deadline, and no deputy in turn. Somebody listed as GotEarlier is only there because of an earlier message.
func (p *person) onlyDeputy() bool { return p.Why == state.AsDeputy || p.Why == state.GotEarlier }

// hasStoredRequest reports whether the record has a request that the person stand in for somebody.
func (p *person) hasStoredRequest() bool { return p.StandIn.Round != 0 }

// hasAgreed reports whether a deputy has confirmed after being asked to stand in. Cluster versions before
// release 0.3 store no such request. There, only the confirmation of somebody listed as a deputy counts.
func (p *person) hasAgreed() bool {
	if !p.hasStoredRequest() {
		return p.Why == state.AsDeputy && p.Confirmed.At != 0
	}
	return p.StandIn.Agreed != 0
}

// standsFor returns the names for which a person is asked to stand in, or "".
func (l *openNotice) standsFor(p *person) string {
	if p.StandIn.Open {
		return p.StandIn.For
	}
	if !p.hasStoredRequest() && p.Why == state.AsDeputy {
		if i := slices.IndexFunc(l.people, func(other *person) bool { return other.Deputy == p.Unit }); i >= 0 {
			return l.people[i].Name
		}
	}
	return ""
}

// relieveDeputies withdraws the requests to deputies whose people have all confirmed by themselves. It must
// run before addDeputy, or it could withdraw a request that addDeputy has just made.
func (d *deadlines) relieveDeputies() {
	needed := make(map[fusion.Number]bool)
	for _, p := range d.people {
		if p.Deputy != 0 && !p.Answered() {
			needed[p.Deputy] = true
		}
	}
	for _, p := range d.people {
		if p.StandIn.Open && !needed[p.Unit] {
			d.addFinding(p.Unit, state.FoundRelieved, 0)
		}
	}
}
