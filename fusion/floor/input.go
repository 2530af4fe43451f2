package floor

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Kind says what happened.
type Kind uint8

// The inputs. Those after Close come from the machine itself: from its timers, Merge and Part.
const (
	// Input.Who takes a seat. A second Join with the same ID changes its rights, but doesn't end a burst: see
	// Revoke.
	Join  Kind = iota
	Leave      // Seat leaves
	// Floor Request from Seat, with Burst, Precedence, Emergency (§6.3.4.3.3); a repeated one is answered
	// again.
	Request
	Release    // Floor Release from Seat; with a Burst, of that burst only (§6.3.4.4.6)
	Media      // a packet from Seat arrived (§6.3.4.4.5); see Machine.Forwards
	BreakIn    // 强插: a Request that goes before all but emergencies
	ForceClear // 强拆: empties the floor and the queue
	// Seat's unit has an emergency. With a Burst it takes the floor at once; a unit that is talking already
	// names its present burst, which then continues.
	EmergencyRaise
	EmergencyClear // the emergency of Unit or of Seat is over; with neither, all are
	Revoke         // Seat may no longer talk, from now on
	QueuePosition  // Floor Queue Position Request from Seat (§6.3.5.4.7)
	// A node reports a Burst of Seat that is already on the air: to a new arbiter, or after two bursts were
	// granted at once.
	Carry
	Meet  // another site, which Seat represents here, has granted Burst to its talker Unit
	Close // the call is over (§6.3.4.6)

	EndOfMedia       // T1 ran out (§6.3.4.4.3)
	TalkWarn         // shortly before T2
	StopTalking      // T2 ran out (§6.3.4.4.4)
	StopTalkingGrace // T3 ran out (§6.3.4.5.5)
	Inactive         // T4 ran out (§6.3.4.3.5)
	Settled          // a new arbiter has all reports, or has waited long enough
	QueueExpired     // a request has waited too long

	Regrouped // groups were patched or parted (Merge, Part)
	Rejoined  // a node is back that may have a burst on the air (Await)
	numKinds  = iota
)

// Input is one event. Each field's comment begins with the kinds that use it. A site's seat is a seat that
// represents another site at this floor.
type Input struct {
	Kind Kind
	Seat fusion.ID     // the seat that caused it
	Who  Participant   // Join
	Unit fusion.Number // EmergencyClear: whose emergency ends. Meet and Carry from a site's seat: the talker
	// Request, BreakIn, EmergencyRaise, Carry: the ID of the talk burst (话音段); Release: the burst that ends.
	Burst fusion.ID
	// Request, BreakIn, EmergencyRaise, Carry; careful: the zero value is FlashOverride.
	Precedence fusion.Precedence
	Emergency  bool      // Request, Carry
	Yields     bool      // Request, Carry, Meet: the burst gives way to anybody who presses a key
	Since      time.Time // Carry: when the burst began; zero: unknown
	// Request, BreakIn, EmergencyRaise, Carry: the burst that the unit wants to continue. It was talking on
	// another leg when that leg's node was lost.
	Resume fusion.ID
	Ended  EndCause // Release and Leave from a site's seat: why the burst ended at that site
	// Meet and Carry from a site's seat: the site that granted the burst, if a third site passes it on.
	Site fusion.Site
}
