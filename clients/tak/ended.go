package tak

import (
	"errors"
	"io"
	"net"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
)

// An ended device is listened to only briefly. On a lasting connection its app would look as if it got orders.
const (
	endedListenTime   = 2 * time.Second
	endedListenOctets = 64 << 10
)

// endedBeaconGap is how often a beacon sounds again. The app repeats it by itself, and nobody can tell it to stop.
const endedBeaconGap = 10 * time.Minute

// hearEnded takes a call for help from a device whose certificate is ours, but may no longer log in. It sends nothing.
func (g *Gateway) hearEnded(conn net.Conn, id fusion.ID) {
	const maxCallsign = 60 // octets

	_ = conn.SetReadDeadline(time.Now().Add(endedListenTime)) // on a closed connection the read fails too
	for events := cot.NewReader(io.LimitReader(conn, endedListenOctets)); ; {
		e, err := events.Next()
		if err != nil && !errors.Is(err, cot.ErrMalformed) {
			return
		}
		c := help.Call{Device: "ended TAK " + id.String(), Claims: "TAK " + fusion.Label(e.Callsign(), maxCallsign),
			Note: help.LoggedOut}
		if c.Key = isBeacon(e); c.Key {
			c.Text = beaconWords(e)
			c.ID = id.Derive(c.Text + g.deps.Now().UTC().Truncate(endedBeaconGap).String())
		} else if e.Type == cot.Chat {
			c.Text = oneLine(typedText(e), maxText)
		}
		if e.Point != nil {
			c.Lat, c.Lon = &e.Point.Lat, &e.Point.Lon
		}
		g.deps.Help(c)
	}
}
