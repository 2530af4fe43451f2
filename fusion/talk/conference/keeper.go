package conference

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Talks are the conversations of this node; talk.Exchange implements it.
type Talks interface {
	// Rules says that the rules of a conference have changed.
	Rules(group fusion.Number)
	// Sitting returns the participants whose legs are at this node.
	Sitting(group fusion.Number) []talk.Sitting
	Subscribe(f func(talk.State)) (cancel func())
}

// Config configures a Keeper.
type Config struct {
	Site  fusion.Site
	Node  string
	Grace time.Duration // after so long without a seat somebody has left; the default is 5 s
}

// Deps are the functions that a Keeper needs. It calls them without holding a lock.
type Deps struct {
	Attend func(ctx context.Context, x state.Attendance) error
	Act    func(ctx context.Context, a state.ConferenceActing) error
	// Sites returns the other sites in a conference, and whether each is connected.
	Sites func(group fusion.Number) map[fusion.Site]bool
	// Ring calls somebody of this site who was invited by another site.
	Ring func(ctx context.Context, x state.Conference, a state.Attendee) error
	// Leads reports whether this node leads the site.
	Leads func() bool
	// Alive reports whether another node is up.
	Alive func(node string) bool
	Now   func() time.Time
	Log   *slog.Logger
}

// Keeper knows the rules of the current conferences. It is safe for concurrent use.
type Keeper struct {
	cfg  Config
	deps Deps
	wake chan struct{}
	acts chan state.ConferenceActing

	// mu is never held for long, because Enter and others are called with a conversation's lock held.
	mu       sync.RWMutex
	talks    Talks // set by Run
	meetings map[fusion.Number]*meeting
	ended    []endedMeeting // conferences whose last speaking times aren't recorded yet
}

// endedMeeting is a conference that has ended, with its last participants at this node.
type endedMeeting struct {
	meeting *meeting
	sitting []talk.Sitting
	at      time.Time
}

// meeting is what this node knows about a conference.
type meeting struct {
	state.Conference
	attendees map[string]state.Attendee // from the record, by state.Person
	// participants has the present and recent participants at this node. Only the goroutine of Run uses it.
	participants map[string]*participant
	lostSince    map[string]time.Time    // by person: since when their node is down
	rung         map[string]state.Millis // by person: the call for which their telephone has rung
	// changedSince has the sites whose connection differs from the record, and since when.
	changedSince map[fusion.Site]time.Time
}

// participant is what this node knows about a participant.
type participant struct {
	talk.Sitting
	seenAt       time.Time     // when they were last here
	recorded     bool          // the record has them as present, or soon will
	recordedAt   time.Time     // when that was last written
	recordedTalk time.Duration // how much of their speaking time is recorded
}

var _ talk.House = (*Keeper)(nil)

// New makes a Keeper without conferences.
func New(cfg Config, d Deps) *Keeper {
	if cfg.Grace <= 0 {
		cfg.Grace = 5 * time.Second
	}
	return &Keeper{cfg: cfg, deps: d, wake: make(chan struct{}, 1), acts: make(chan state.ConferenceActing, 256),
		meetings: make(map[fusion.Number]*meeting)}
}

// Follow updates the Keeper with an object from the record. It ignores objects that don't concern
// conferences.
func (k *Keeper) Follow(object any) {
	group := fusion.Number(0) // the group whose rules have changed, if any
	last := k.finalParticipants(object)
	k.mu.Lock()
	switch x := object.(type) {
	case state.Conference:
		group = x.Group
		m := k.meetings[group]
		ended := x.End != 0
		switch {
		case ended && (m == nil || m.ID == x.ID):
			delete(k.meetings, group)
			if m != nil {
				k.ended = append(k.ended, endedMeeting{m, last, k.deps.Now()})
			}
		case ended: // an earlier conference, whose group's number is in use again
		case m == nil || m.ID != x.ID:
			k.meetings[group] = &meeting{Conference: x, attendees: make(map[string]state.Attendee),
				participants: make(map[string]*participant), lostSince: make(map[string]time.Time),
				rung: make(map[string]state.Millis), changedSince: make(map[fusion.Site]time.Time)}
		default:
			m.Conference = x
		}
	case state.Attendee:
		if m := k.meetings[x.Group]; m != nil && m.ID == x.Conference {
			was := m.attendees[x.Who]
			m.attendees[x.Who] = x
			if was.Muted != x.Muted || was.Removed != x.Removed {
				group = x.Group
			}
		}
	}
	talks := k.talks
	k.mu.Unlock()
	if group != 0 && talks != nil {
		talks.Rules(group)
	}
	k.poke()
}

// finalParticipants returns the participants at this node if object ends their conference. They lose their
// seats right after that.
func (k *Keeper) finalParticipants(object any) []talk.Sitting {
	k.mu.RLock()
	talks := k.talks
	k.mu.RUnlock()
	if x, ok := object.(state.Conference); ok && x.End != 0 && talks != nil {
		return talks.Sitting(x.Group)
	}
	return nil
}

func (k *Keeper) poke() { jobs.Poke(k.wake) }

// find returns the conference of a group and a person's entry in it. k.mu is held.
func (k *Keeper) find(group, unit fusion.Number, name string) (m *meeting, a state.Attendee, known bool) {
	if m = k.meetings[group]; m != nil {
		a, known = m.attendees[state.Person(unit, name)]
	}
	a.Unit = unit
	return m, a, known
}

// Enter implements talk.House.
func (k *Keeper) Enter(group, unit fusion.Number, name string) error {
	k.mu.RLock()
	defer k.mu.RUnlock()
	m, a, known := k.find(group, unit, name)
	switch {
	case m == nil:
		return fusion.E(fusion.Conflict, "conference_over", "no conference is held in group %s", group)
	case m.Enters(a, known):
		return nil
	case a.Removed.On:
		return fusion.E(fusion.NotAllowed, "removed", "the chair has removed you from the conference")
	}
	return fusion.E(fusion.NotAllowed, "conference_locked", "the chair has locked the conference")
}

// Silent implements talk.House.
func (k *Keeper) Silent(group, unit fusion.Number, name string) bool {
	k.mu.RLock()
	defer k.mu.RUnlock()
	m, a, _ := k.find(group, unit, name)
	return m != nil && m.Conference.Silent(a)
}

// Chair implements talk.House.
func (k *Keeper) Chair(group fusion.Number) fusion.Number {
	k.mu.RLock()
	defer k.mu.RUnlock()
	if m := k.meetings[group]; m != nil {
		return m.Conference.Chair
	}
	return 0
}

// Shows returns the groups of the conferences in which a camera is shown to everybody.
func (k *Keeper) Shows(source fusion.ID) (groups []fusion.Number) {
	k.mu.RLock()
	defer k.mu.RUnlock()
	for g, m := range k.meetings {
		if slices.Contains(m.Sources, source) {
			groups = append(groups, g)
		}
	}
	return groups
}

// Films reports whether a camera or a screen belongs to a current conference, through its group or because
// the chair shows it.
func (k *Keeper) Films(source fusion.ID, groups []fusion.Number) bool {
	k.mu.RLock()
	defer k.mu.RUnlock()
	for g, m := range k.meetings {
		if slices.Contains(groups, g) || slices.Contains(m.Sources, source) {
			return true
		}
	}
	return false
}

// Hand implements talk.House. It raises or lowers the hand of somebody at a telephone, who uses its keys.
func (k *Keeper) Hand(group, unit fusion.Number, name string, up bool) {
	k.mu.RLock()
	defer k.mu.RUnlock()
	m, a, known := k.find(group, unit, name)
	if !known || a.Hand.On == up {
		return
	}
	select {
	case k.acts <- state.ConferenceActing{Conference: m.ID, Act: state.ActHand, Who: a.Who, On: up}:
	default: // too many key presses; ignore this one
	}
}
