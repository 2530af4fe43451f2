package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
)

// ClockCorrection says by hand how much a site's clock was ahead during a timeline. Comparing clocks can't tell that
// if one was set afterwards.
type ClockCorrection struct {
	Timeline fusion.ID   `json:"timeline"`
	Site     fusion.Site `json:"site"`
	Ahead    Millis      `json:"ahead,omitempty"`
	Measured bool        `json:"measured,omitempty"` // go back to the comparison of the clocks
}

// EnteredClock is a ClockCorrection as a gathering keeps it.
type EnteredClock struct {
	Ahead Millis `cbor:"1,keyasint"`
	By    string `cbor:"2,keyasint"`
	At    Millis `cbor:"3,keyasint"`
}

// aheadBy returns the correction that counts: the entered one, and else the measured one.
func (g Gathering) aheadBy(measured ClockBounds) Millis {
	if g.Entered != nil {
		return g.Entered.Ahead
	}
	return measured.Ahead()
}

// CopyAhead returns by how much the times of the copy are ahead of ours.
func (g Gathering) CopyAhead() Millis { return g.aheadBy(g.Copy.Clock) }

func (c *change) correctClock(x ClockCorrection) error {
	t, err := c.timeline(x.Timeline)
	if err != nil {
		return err
	}
	g, there := c.gathering(t.ID, x.Site)
	if !there {
		return missing("site_not_gathered", "site %d wasn't gathered for this timeline; gather it first", x.Site)
	}
	if theirs := t.From + x.Ahead; theirs <= 0 || !isDate(theirs) {
		return bad("bad_clock_correction", "no clock can be wrong by %d ms", x.Ahead)
	}
	g.Entered = &EnteredClock{Ahead: x.Ahead, By: c.cmd.By, At: c.at()}
	c.detail = fmt.Sprintf("site %d: %+.3f s", x.Site, float64(x.Ahead)/1000)
	if x.Measured {
		g.Entered, c.detail = nil, fmt.Sprintf("site %d: as measured", x.Site)
	}
	c.Save(gatheringsKey(t.ID).Site(g.Site), g)
	return nil
}
