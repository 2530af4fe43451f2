package bearer

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// PacketsPerText is how many packets pass a text of their own precedence, since a packet serves a whole site.
const PacketsPerText = 3

// Texts is what a card sends to handsets, in the slots that it shares with our packets.
type Texts struct {
	Waiting [fusion.Routine + 1]int // short messages, by precedence
	LeftAt  time.Time               // when the last one left
}

// Before counts the short messages that go before the last of some packets.
func (t Texts) Before(level fusion.Precedence, packets int) (n int) {
	for _, waiting := range t.Waiting[:level] {
		n += waiting
	}
	return n + min(t.Waiting[level], (packets-1)/PacketsPerText)
}
