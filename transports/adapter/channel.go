package adapter

import (
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// channel carries the speech of one talkgroup or one private call. Its transmitter is its radio.Air.
type channel struct {
	*radio.Channel
	transmitter *transmitter
	receiver    *receiver
}

// newChannel makes a channel whose lines have the Talkgroup or the Call of address.
func newChannel(c radio.Config, d radio.Deps, h *health, address protocol.Message) (_ *channel, err error) {
	x := &channel{transmitter: &transmitter{health: h, address: address}}
	if x.Channel, err = radio.NewChannel(c, d, x.transmitter); err != nil {
		return nil, err
	}
	x.receiver = newReceiver(x.Channel, h)
	x.EndQuietBursts(quietAfter, x.receiver.pause)
	return x, nil
}

func (c *channel) attach(s *session) {
	c.transmitter.session.Store(s)
	c.receiver.attach(s.hello.SampleRate)
	c.Up(true)
}

func (c *channel) detach() {
	c.transmitter.session.Store(nil)
	c.receiver.detach()
	c.Up(false)
}
