package switchboard

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// leg returns the line as it takes part in a conversation.
func (p *party) leg() talk.Leg {
	// Owner is the person whose outside number we have dialled. An outside line has no unit of its own.
	if p.call.Owner != 0 && p.line.Unit() == 0 {
		return ownedLine{p.line, p.call.Owner}
	}
	return p.line
}

// ownedLine is an outside line that stands for the person whose number we have dialled.
type ownedLine struct {
	Line
	owner fusion.Number
}

// Unit implements talk.Leg.
func (l ownedLine) Unit() fusion.Number { return l.owner }

// Sink implements talk.Listener.
func (l ownedLine) Sink() voice.Sink {
	if listener, ok := l.Line.(talk.Listener); ok {
		return listener.Sink()
	}
	return l.Line
}

// Hears implements talk.Hearer.
func (l ownedLine) Hears() bool {
	hearer, ok := l.Line.(talk.Hearer)
	return !ok || hearer.Hears()
}
