package bearer

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Profile describes a bearer or one of its links.
type Profile struct {
	Name  string        // "internet", "vsat": links of one name fail together
	Rate  int64         // bit/s
	Delay time.Duration // one way
	Frame int           // largest frame in octets
	// The least urgent precedence that may use it. The zero value allows only flash override.
	Lowest fusion.Precedence
	OneWay bool // nothing comes back: no greeting from the other site, no answers
	// Bundles means that only whole bundles and the answers to them go by the link. Package relay sets it.
	Bundles bool
	Live    Live // its limits for live speech

	// The remaining fields are for thin bearers only: see transports.ThinLink.

	// Period is the shortest time between the starts of two packets, such as a Beidou card imposes. If it is
	// 0, only Rate limits them.
	Period     time.Duration
	HalfDuplex bool // one direction at a time
	// Largest packet in octets; 0: not a thin bearer. Package relay sets it, and then sets Frame large enough
	// for the largest op.
	Packet int
	// Device names the card or radio if links to several neighbours share its time. Empty: the link has its own.
	Device string
	// Broadcast says that the neighbour hears what the device sends to all: see transports.NetLink.
	Broadcast bool
	// Clear says that the station's licence forbids encryption. Its packets are then only authenticated.
	Clear bool
}

// Live limits live speech on a bearer. The zero value means that its links carry none, whatever they
// implement.
type Live struct {
	Rate int64 // hard limit for one direction in bit/s, including Overhead
	Size int   // largest datagram in octets
	// Octets that lower layers add to each datagram: IP, UDP, encryption, error correction.
	Overhead int
	// Pack is how much speech of one stream goes into a datagram: 20 ms on a wire, 60 to 120 ms where each
	// datagram is expensive.
	Pack time.Duration
	// Pictures replaces Overhead for video datagrams, if it differs: they lack the error correction of speech.
	Pictures int
}
