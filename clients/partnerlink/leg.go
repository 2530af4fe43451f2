package partnerlink

import (
	"errors"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

var errFloorBehind = errors.New("too many floor messages wait")

// leg is a partner's leg in our side of a joint group. It sends what it hears.
type leg struct {
	link *link
	pair
	stream atomic.Int64 // the handle of the newest stream; a link carries one of each group
}

// floorNews is a floor message for a leg.
type floorNews struct {
	leg *leg
	talk.Indication
}

func (g *leg) Unit() fusion.Number  { return g.link.partner.Unit }
func (g *leg) Format() codec.Params { return codec.Params{ID: codec.Opus} }
func (g *leg) Outlet() voice.Outlet { return g }
func (g *leg) SingleStream() bool   { return false }

func (g *leg) Indicate(i talk.Indication) {
	select {
	case g.link.floorNews <- floorNews{g, i}:
	default:
		g.link.stop(errFloorBehind)
	}
}

func (g *leg) Begin(info voice.Info) (handle int, ok bool) {
	if !(partner.Listener{Group: g.group, Exercises: g.exercises}).Hears(info) {
		return 0, false
	}
	f := newFrame(beginFrame, g.theirs, info.Exercise != "")
	f.add([]byte(partner.MaskNumbers(info.Name)))
	handle = int(g.stream.Add(1))
	g.queue(&f)
	return handle, true
}

func (g *leg) Deliver(p *voice.Packet, to []voice.Target) {
	for _, t := range to {
		if int64(t.Handle) == g.stream.Load() && len(p.Payload) > 0 && len(p.Payload) <= maxOpus {
			f := newFrame(packetFrame, g.theirs, p.Marker)
			f.addPacket(p)
			g.queue(&f)
		}
	}
}

func (g *leg) End(_ voice.Info, handle int) {
	if int64(handle) == g.stream.Load() {
		g.signal(endFrame)
	}
}

func (g *leg) signal(kind byte) {
	f := newFrame(kind, g.theirs, false)
	g.queue(&f)
}

var errSpeechBehind = errors.New("the link is too slow for speech")

// queue ends a link that is seconds behind, so that the desk sees a cut instead of speech being lost silently.
func (g *leg) queue(f *frame) {
	select {
	case g.link.outgoing <- *f:
	default:
		g.link.stop(errSpeechBehind)
	}
}
