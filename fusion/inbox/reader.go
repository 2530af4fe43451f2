package inbox

import (
	"cmp"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Reader finds what is open for people. Its zero value is ready for concurrent use. Keep it, since it caches.
type Reader struct {
	viewer  dispatch.Viewer
	notices dispatch.OwnNotices
}

// Open lists all that is open for a person, the oldest first. After an error the list has what could be read.
func (r *Reader) Open(v *state.View, vis *dispatch.Visibility, d Device, now state.Millis) ([]Item, error) {
	s := r.survey(v, vis, d, now)
	return s.finish(slices.Concat(s.heededItems(), s.backlog(), s.notices(), s.rollCalls(), s.alerts()))
}

// OpenFor is Open for a unit that has no session. Nothing is open for a revoked one.
func (r *Reader) OpenFor(v *state.View, unit fusion.Number, d Device, now state.Millis) ([]Item, error) {
	vis, err := r.visibilityOf(v, unit)
	if vis == nil {
		return nil, err
	}
	return r.Open(v, vis, d, now)
}

// visibilityOf returns nil for a revoked unit, and with an error.
func (r *Reader) visibilityOf(v *state.View, unit fusion.Number) (*dispatch.Visibility, error) {
	const nobody = "\x00" // no user has this name, so no message counts as the unit's own by it
	a, err := dispatch.ForUnit(v, unit, nobody, fusion.ID{1}, "")
	if errors.Is(err, dispatch.ErrDisabled) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return r.viewer.Of(v, a)
}

// survey is one reading of the record for one person and device. Its methods, in several files, each find one kind of
// item. It keeps the first error and goes on, since a partial inbox is better than none.
type survey struct {
	v          *state.View
	vis        *dispatch.Visibility
	device     Device
	now        state.Millis
	from       state.Millis // earlier orders and pressing messages aren't read; 0: all are
	ownNotices *dispatch.OwnNotices
	mailboxes  []fusion.Number // sorted
	err        error
	// had is set for an Outbox, which knows better than receipts what its device has been sent.
	had func(state.Message) bool
}

func (r *Reader) survey(v *state.View, vis *dispatch.Visibility, d Device, now state.Millis) *survey {
	s := &survey{v: v, vis: vis, device: d, now: now, ownNotices: &r.notices, mailboxes: []fusion.Number{d.Only}}
	if d.Only == 0 {
		s.mailboxes = slices.Compact(slices.Sorted(slices.Values(vis.Mailboxes())))
	}
	return s
}

// ok notes an error, and reports whether there was none.
func (s *survey) ok(err error) bool {
	s.err = cmp.Or(s.err, err)
	return err == nil
}

// finish applies the rules that hold for every kind of item.
func (s *survey) finish(list []Item) ([]Item, error) {
	list = OldestFirst(dispatch.Filter(list, s.passesFence))
	s.addLater(list)
	s.markFromBackup(list)
	for i, it := range list {
		if !it.IsMessage() {
			list[i].Level = levelOf(it)
		}
	}
	return list, s.err
}

func levelOf(it Item) fusion.Precedence {
	if it.Urgent {
		return fusion.Flash
	}
	return fusion.Routine
}

// passesFence reports whether the device may get an item: an exercise's items go only to gateways that take part. The
// time counts too, since an earlier exercise may have had the same name. News of the person's own call always passes.
func (s *survey) passesFence(it Item) bool {
	if it.Exercise == "" || s.device.Gateway == "" || it.Kind == News {
		return true
	}
	present, err := s.v.PresentExercise()
	return s.ok(err) && present.Admits(s.device.Gateway, it.Exercise) && (it.At == 0 || it.At >= present.Began)
}

// exerciseOver reports whether a message belongs to an exercise of this site that has ended.
func (s *survey) exerciseOver(m state.Message) bool {
	if m.Exercise == "" {
		return false
	}
	site, err1 := s.v.Site()
	present, err2 := s.v.PresentExercise()
	return s.ok(cmp.Or(err1, err2)) && m.From.Site() == site.Number && (site.Exercise == "" || m.At < present.Began)
}

// ofEvent returns what an event tells the person. Another device may have got it already, but this one is told too.
func (s *survey) ofEvent(e state.Event) (it Item, found bool) {
	switch x := e.Data.(type) {
	case state.Message:
		it, found = s.ofMessageEvent(x)
	case state.RollCall:
		it, found = s.ofListEvent(x)
	case state.Alert:
		it, found = s.alert(x)
		found = found && (e.Gone || s.vis.SeesAlert(x))
	case state.Concerned:
		n, listed, err := s.ownNotices.OfEvent(s.v, e, s.vis.Unit.Number)
		it, found = s.notice(n), s.ok(err) && listed && n.Cause == "" && n.Confirmed == 0
	}
	it.Waits = true
	return it, found
}
