package follow

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk/conference"
)

// followConference applies a conference's changes to live speech and pictures.
func (s *Follower) followConference(e state.Event) {
	if x, is := e.Data.(state.Conference); is {
		if !s.Directory.Duplex(x.Group) {
			if err := s.Directory.Refresh(); err != nil {
				s.Log.Error("groups not read", "error", err)
			}
			s.Talks.Regroup(x.Group) // another site's group may arrive before its conference
		}
	}
	s.House.Follow(e.Data)
	s.Shown()
	switch x := e.Data.(type) { // hang telephones up: they have no screen that says it is over
	case state.Conference:
		if x.End != 0 {
			s.Board.CloseGroup(x.Group)
		}
	case state.Attendee:
		if x.Removed.On {
			s.Board.Remove(x.Group, x.Unit, x.Name)
		}
	}
}

// LoadConferences loads the conferences that are still open when this node starts.
func LoadConferences(r state.Record, keeper *conference.Keeper) error {
	return r.View(func(v *state.View) error {
		all, err := v.Conferences(state.MaxLimit)
		if err != nil {
			return err
		}
		for _, x := range all {
			if x.End != 0 {
				continue
			}
			keeper.Follow(x)
			people, err := v.Attendees(x.ID)
			if err != nil {
				return err
			}
			for _, a := range people {
				keeper.Follow(a)
			}
		}
		return nil
	})
}
