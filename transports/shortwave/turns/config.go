package turns

import "time"

// Config configures a Station. All stations of a net need about the same Frame, AirTime and Delay.
type Config struct {
	Self    Address
	Others  []Address
	Frame   int                            // the largest frame, 32 to 256 octets
	AirTime func(octets int) time.Duration // of a frame, with keying
	Delay   time.Duration                  // how long modems usually take at most to start a frame and to decode it
}

// Lengths of a turn, in frames.
const (
	shortTurn = 2 // for a station that hasn't asked for one
	usualTurn = 4
	longTurn  = 7 // between two stations that are alone
)

// Times, in full frames. One takes about 4 s at 300 bit/s.
const (
	pauseEvery     = 8  // between pauses for callers; twice as long in urgent traffic
	pauseAlone     = 60 // the same if no third station is known
	reportsLead    = 12 // how long callers go before our packets for all
	firstRest      = 3  // before a silent station is tried again; it doubles
	longestRest    = 30
	lifetime       = 150 // of an unconfirmed packet, and of its receipt
	forgottenAfter = 20  // without the turn that we asked for; then we call in pauses again
	longestWait    = 75  // for a turn; then we call although the frequency seems taken
)

// Times, in calls. One takes about 1.4 s at 300 bit/s.
const (
	callWindow  = 8 // over which callers spread
	pauseWindow = 3 // the same in a pause
)

// answerAfter gives the receiver of a packet time to add its answer, which saves a turn.
const answerAfter = 150 * time.Millisecond

// usual is how long a frame takes on average, with the modem's wait for a slot.
func (c Config) usual(octets int) time.Duration { return c.AirTime(octets) + c.Delay/3 }

func (c Config) frames(n int) time.Duration { return time.Duration(n) * c.usual(c.Frame) }

func (c Config) calls(n int) time.Duration { return time.Duration(n) * c.usual(headSize) }

// slotsPay reports whether a poll takes longer than half a full frame, and than the gap between two slots.
func (c Config) slotsPay() bool { return c.AirTime(headSize) > max(c.AirTime(c.Frame)/2, c.Delay) }

// slot includes the modem's wait before the frame, so that it rarely overlaps the next one.
func (c Config) slot() time.Duration { return c.AirTime(c.Frame) + c.Delay }

func (c Config) slots(n int) time.Duration { return time.Duration(n) * c.slot() }

// exchange is how long a full frame and its answer take.
func (c Config) exchange() time.Duration { return c.frames(2) + answerAfter + c.Delay/2 }

// within is the time by which n frames have arrived, if they come at all. A KISS modem reports no carrier.
func (c Config) within(n int) time.Duration { return c.frames(n) + answerAfter + 2*c.Delay }

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
