package county

import (
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// line is an emulated bearer between the county and another place.
type line struct {
	place, bearer string
	emulator
	cut atomic.Bool
}

// emulator carries a line's traffic.
type emulator interface {
	reading() Reading
}

type cuttable interface {
	emulator
	setCut(cut bool) error
}

// Reading is what an emulator says of itself.
type Reading struct {
	Dead    bool    `json:"dead,omitempty"` // a device at one end doesn't work
	Rate    int64   `json:"rate,omitempty"` // bit/s
	DelayMS int64   `json:"delay_ms,omitempty"`
	Rain    bool    `json:"rain,omitempty"`
	Packet  int     `json:"packet,omitempty"` // octets that may be sent once in each period
	PeriodS float64 `json:"period_s,omitempty"`
	Octets  int64   `json:"octets"`            // that it has carried both ways, also to a dead machine
	Packets int     `json:"packets,omitempty"` // short messages or files
	Ride    float64 `json:"ride,omitempty"`    // up to 1 on the way to the county, up to 2 on the way back
}

// bearerOf translates a server's name of a bearer. The terminal's IP link is a mobile network.
func bearerOf(serverName string, ofTerminal bool) string {
	switch {
	case serverName == "internet" && ofTerminal:
		return mobile
	case serverName == "internet":
		return fibre
	case serverName == "vsat":
		return satellite
	case serverName == queue.ByFile:
		return stick
	}
	return serverName
}
