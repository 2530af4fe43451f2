package partnerlink

import (
	"context"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/talk"
)

const (
	maxEarlyPackets       = 50 // kept while the floor decides
	burstRate, burstBurst = 2, 20
)

// joint is our side of a joint group. Only the goroutine of joinGroups uses it.
type joint struct {
	link *link
	pair
	leg    *leg
	seat   talk.Seat // nil: not joined
	marked bool      // the seat's speech belongs to an exercise
	bursts *rate.Limiter

	request fusion.ID // of the partner's present talker; zero: nobody talks, or they were refused
	granted bool
	ended   bool // the talker stopped before the floor had decided
	early   []frame
}

// sit takes a new seat. A seat's mark is fixed, so a talker with another mark needs one.
func (j *joint) sit(ctx context.Context, marked bool) {
	j.leave()
	p := j.link.partner
	opt := talk.JoinOptions{Name: p.Name, Via: "partner", MayTalk: true, Net: partner.SiteNet(p.ID), Mark: new("")}
	if marked {
		opt.Mark = new(partner.ExerciseMark)
	}
	if !j.exercises {
		opt.Gateway = opt.Net // no exercise names it, so it stays outside all of them
	}
	j.leg, j.marked = &leg{link: j.link, pair: j.pair}, marked
	seat, err := j.link.deps.Talks.Join(ctx, fusion.GroupTalk(j.group), j.leg, opt)
	if err != nil {
		j.link.deps.Log.Debug("a partner could not join its group", "partner", p.Name, "error", err)
		return
	}
	j.seat = seat
}

func (j *joint) leave() {
	if j.seat != nil {
		j.seat.Leave()
	}
	j.seat, j.request = nil, fusion.ID{}
}

// begin asks for the floor with the group's ordinary precedence: a partner has no rank here.
func (j *joint) begin(ctx context.Context, name string, marked bool) error {
	switch {
	case marked && !j.exercises:
		return partner.ErrNotDisclosed
	case !j.bursts.Allow():
		return partner.ErrTooMuch
	case j.seat == nil || marked != j.marked:
		j.sit(ctx, marked)
	}
	j.release()
	if j.seat == nil {
		j.unheard()
		return nil
	}
	j.request, j.granted, j.ended, j.early = j.link.deps.NewID(), false, false, j.early[:0]
	j.seat.Request(talk.Request{ID: j.request, Ordinary: true, Precedence: fusion.Routine,
		Name: j.link.partner.Name + " · " + partner.Label(name, "?")})
	return nil
}

func (j *joint) push(f *frame) {
	switch {
	case j.request.IsZero():
	case j.granted:
		p := f.packet()
		p.Arrived = time.Now()
		j.seat.Push(&p)
	case len(j.early) < maxEarlyPackets:
		j.early = append(j.early, *f)
	}
}

func (j *joint) end() {
	if j.ended = true; j.granted {
		j.release()
	}
}

func (j *joint) release() {
	if !j.request.IsZero() {
		j.request = fusion.ID{}
		j.seat.Release()
	}
}

// follow acts on a floor message. Live speech can't wait, so a place in the queue counts as a refusal.
func (j *joint) follow(i talk.Indication) {
	current := !j.request.IsZero() && (i.Request == j.request || i.Burst == j.request)
	switch {
	case i.Kind == talk.Ended:
		j.leave()
	case !current:
	case i.Kind == talk.Granted:
		j.granted = true
		for n := range j.early {
			j.push(&j.early[n])
		}
		if j.early = j.early[:0]; j.ended {
			j.release()
		}
	case slices.Contains([]talk.Kind{talk.Denied, talk.Queued, talk.Revoked}, i.Kind):
		j.release()
		j.unheard()
	}
}

func (j *joint) unheard() {
	j.link.unheard.Add(1)
	j.leg.signal(unheardFrame)
}
