package talk

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
)

// JoinOptions say what a leg may do in the conversation. The caller of Join has checked its rights.
type JoinOptions struct {
	Name string // shown to the others
	Via  string // "console", "phone", "outside", "terminal"
	// Terminal identifies a device with several seats (a console in many groups), so that it hears nothing
	// twice.
	Terminal     fusion.ID
	MayTalk      bool
	MayEmergency bool  // may take the floor in an emergency even without MayTalk
	Priority     uint8 // the unit's priority in the group
	Dispatcher   bool  // may break in (强插)
	Monitor      bool  // hears unlisted (监听)
	Yields       bool  // its speech gives way to anybody who presses a key

	// Gateway is the gateway behind which the leg's listeners are, if they are outside. See Deps.Admits.
	Gateway string
	// Mark is set by a program that knows which exercise its speech belongs to; "" means real speech. If Mark
	// is nil, the speech belongs to the current exercise, if any.
	Mark *string

	Net  string      // the radio net that the leg speaks for
	Site fusion.Site // the other site that the seat represents (SiteLeg)
}

// CallMark returns JoinOptions.Mark for the parties of a call. For an exercise's call it is nil, which stands
// for the current exercise. For a real call it points to "", so the speech stays real during an exercise.
func CallMark(exerciseOfCall string) *string {
	if exerciseOfCall != "" {
		return nil
	}
	return new("")
}

// State says who is in a conversation, who talks and who waits.
type State struct {
	Talk      fusion.Talk
	Patch     fusion.ID // the patch that the group is part of, if any
	Seats     []SeatState
	Talker    fusion.Number
	Name      string
	Burst     fusion.ID // zero when nobody talks
	Since     time.Time
	Emergency bool            // the talker has an emergency
	Exercise  string          // the exercise that the burst belongs to, maybe another site's
	Net       string          // the talker's radio net, which can't prove who talks
	Alarms    []fusion.Number // units whose emergency call isn't over; 0 is a caller without a unit
	Queue     []SeatState     // next first
	Hearing   int             // how many can hear
	Deaf      []string        // names of participants who can't hear now
	Unheard   []string        // recent talkers on radio nets whom the floor refused or cut off
	UnheardAt time.Time       // of the latest
}

// SeatState is one participant as shown.
type SeatState struct {
	Unit fusion.Number
	Name string
	Via  string
	Net  string // the radio net that the seat represents
	Talk bool   // may talk

	Speaks bool // speaks now, in a conference
}

// GroupConfig has the settings of a group that its floor needs.
type GroupConfig struct {
	Name      string
	Broadcast bool
	Temporary bool
	Priority  uint8
	Prec      fusion.Precedence // precedence of an ordinary press
	TalkLimit time.Duration     // 0: the default
	Duplex    bool              // a conference: no floor, all speakers are heard
}

// Listener is implemented by a Leg whose speech goes to another sink. Outlets deliver only to their own
// sinks, so a leg that merely wraps one would get nothing.
type Listener interface {
	Sink() voice.Sink
}

// Hearer is implemented by a Leg that knows whether speech would reach it now. Others count as hearing.
type Hearer interface {
	// Hears is false while the leg's media isn't up, or it is on hold.
	Hears() bool
}

// Noticer is implemented by a Seat. A leg uses it when the result of its Hearer.Hears has changed.
type Noticer interface {
	// Notice schedules the publication of the conversation's State.
	Notice()
}
