package floor

import "github.com/guantong-net/guantong/fusion"

// Each site that shares a group grants its own floor. A burst that another site granted is heard here only if
// our floor accepts it too; the input Meet asks for that. Our floor's answers may be lost, so each repeated
// message of the other site asks again.

// Guest tracks the burst that one other site has on the air, and says when to ask our floor for it.
// A burst that lost to another is asked for again when our floor changes. A burst that was stopped here, by a
// dispatcher or as too long, isn't heard again. The zero Guest is ready for use.
type Guest struct {
	remote  Holding   // the burst on the air at the other site; zero Burst: none
	heard   bool      // it is on the air here, too
	stopped fusion.ID // the burst that was stopped here
}

// Says records the burst that the other site has on the air. It reports whether to ask the floor.
func (g *Guest) Says(h Holding) (ask bool) {
	if h.Burst != g.remote.Burst {
		g.heard = false
	}
	urgencyChanged := h.Emergency != g.remote.Emergency || h.Precedence != g.remote.Precedence
	g.remote = h
	return g.shouldAsk() || (urgencyChanged && g.heard)
}

// Ends notes the end of a burst at the other site. It reports whether our floor needs a Release for it.
func (g *Guest) Ends(burst fusion.ID) (release bool) {
	if burst != g.remote.Burst || burst.IsZero() {
		return false
	}
	release = g.heard
	g.remote, g.heard = Holding{}, false
	return release
}

// Told notes an answer of the floor. It reports whether to ask the floor again.
func (g *Guest) Told(what Type, burst fusion.ID, why RevokeCause) (ask bool) {
	sameBurst := burst == g.remote.Burst && !burst.IsZero()
	switch what {
	case FloorGranted:
		g.heard = sameBurst
	case FloorDeny:
		g.heard = g.heard && !sameBurst
	case FloorRevoke:
		if !sameBurst {
			return false
		}
		g.heard = false
		if why != BurstPreempted && why != OtherSite { // it didn't merely lose to another burst
			g.stopped = burst
		}
	case FloorIdle:
		g.heard = false
		return g.shouldAsk()
	case FloorTaken:
		if !sameBurst {
			g.heard = false
			return g.shouldAsk()
		}
	}
	return false
}

func (g *Guest) shouldAsk() bool {
	return !g.remote.Burst.IsZero() && !g.heard && g.remote.Burst != g.stopped
}

// There gives what the other site has on the air; ok is false if nothing is.
func (g *Guest) There() (h Holding, ok bool) { return g.remote, !g.remote.Burst.IsZero() }

// Heard reports whether the other site's burst is on the air here.
func (g *Guest) Heard() bool { return g.heard }

// Input gives the input by which to ask the floor.
func (g *Guest) Input(seat fusion.ID) Input {
	return Input{Kind: Meet, Seat: seat, Unit: g.remote.Unit, Burst: g.remote.Burst, Precedence: g.remote.Precedence, Emergency: g.remote.Emergency, Site: g.remote.Site}
}
