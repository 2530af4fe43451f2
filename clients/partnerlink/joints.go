package partnerlink

import (
	"context"
	"slices"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
)

// joints are a link's joint groups, by their IDs in our picture.
type joints map[fusion.ID]*joint

// joinGroups keeps a seat in each joint group, and passes the partner's speech to it.
func (k *link) joinGroups(ctx context.Context) error {
	all := joints{}
	defer func() {
		for _, j := range all {
			j.leave()
		}
	}()
	var f frame
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-k.changed:
			k.rejoin(ctx, all)
		case news := <-k.floorNews:
			if j := all[news.leg.ours]; j != nil && j.leg == news.leg {
				j.follow(news.Indication)
			}
		case f = <-k.incoming:
			if f.kind() == beginFrame && all[f.group()] == nil {
				k.rejoin(ctx, all) // the picture that joins the group may have come just before
			}
			k.refuse(k.hear(ctx, all[f.group()], &f))
		}
	}
}

// rejoin follows the two pictures, and reports the link's state.
func (k *link) rejoin(ctx context.Context, all joints) {
	theirs := k.theirs.Load()
	if theirs == nil {
		return // the link counts as up once the other side has spoken
	}
	wanted := pairs(k.ours.Load(), theirs)
	for id, j := range all {
		if !slices.Contains(wanted, j.pair) {
			j.leave()
			delete(all, id)
		}
	}
	s := PartnerLink{Up: true}
	for _, p := range wanted {
		if all[p.ours] == nil {
			all[p.ours] = &joint{link: k, pair: p, bursts: rate.NewLimiter(burstRate, burstBurst)}
		}
		j := all[p.ours]
		if j.seat == nil {
			j.sit(ctx, false)
		}
		if j.seat != nil {
			s.Joined = append(s.Joined, p.group)
		}
	}
	for _, g := range theirs.Groups {
		if g.Talk && g.Joins.IsZero() && !slices.ContainsFunc(wanted, func(p pair) bool { return p.theirs == g.ID }) {
			s.Offers = append(s.Offers, partner.Label(g.Name, "?"))
		}
	}
	for _, a := range theirs.Alerts {
		if !a.Taken && !a.Exercise {
			s.Alerts++
		}
	}
	k.report(k, s)
}

// hear acts on a frame for a joint group, which is nil if we have none with that ID.
func (k *link) hear(ctx context.Context, j *joint, f *frame) error {
	switch kind := f.kind(); {
	case j == nil && kind == beginFrame:
		return partner.ErrNotDisclosed
	case j == nil: // the rest of a burst that a withdrawal has cut off
	case kind == beginFrame:
		return j.begin(ctx, string(f.body()), f.flag())
	case kind == packetFrame:
		j.push(f)
	case kind == endFrame:
		j.end()
	case kind == unheardFrame:
		k.unheard.Add(1)
		// "We didn't hear all of what was just said, since our floor was taken. Say it again if it still holds."
		k.tellGroup(j.ours, "刚才的讲话我方未能听全（话权被占用）。如仍有效，请重讲。")
	}
	return nil
}

// tellGroup writes a note into one of our groups, in the partner's name.
func (k *link) tellGroup(group fusion.ID, text string) {
	select {
	case k.notes <- partner.Text{ID: k.deps.NewID(), Group: group, Name: nameOfNotes, Text: text}:
	default: // the group has enough such notes coming
	}
}
