package floor

import "github.com/guantong-net/guantong/fusion"

// Guest represents another site's grants at this site's floor (Participant.Site). It knows what that site has
// on the air, and says when to ask the floor here (Meet). A burst that lost is asked for again only after
// something here has changed. A burst that was stopped here, by a dispatcher or as too long, isn't heard
// again. The zero Guest is ready. Messages of the other site may come twice and the floor's answers may be
// lost, so a repeated message asks again.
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
	changed := h.Emergency != g.remote.Emergency || h.Precedence != g.remote.Precedence
	g.remote = h
	return g.shouldAsk() || changed && g.heard
}

// Ends notes the end of a burst there. It reports whether to tell the floor (Release, with the burst).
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
		if why != BurstPreempted && why != OtherSite {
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
