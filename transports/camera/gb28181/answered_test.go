package gb28181

import (
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// counted is a transaction that counts the answers sent.
type counted struct {
	sip.ServerTransaction
	sent int
}

func (c *counted) Acks() <-chan *sip.Request { return nil }
func (c *counted) Respond(*sip.Response) error {
	c.sent++
	return nil
}

func TestTheAnswerToACallIsRepeatedUntilItsACK(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		began, lost := time.Now(), &counted{}
		d := &dialog{acked: make(chan struct{})}
		if d.repeat(t.Context(), lost, nil) || time.Since(began) != 32*time.Second || lost.sent != 10 {
			t.Errorf("%d times in %v", lost.sent, time.Since(began))
		}
		heard := &counted{}
		time.AfterFunc(2*time.Second, func() { close(d.acked) })
		if !d.repeat(t.Context(), heard, nil) || heard.sent != 2 { // after 0.5 and 1.5 s
			t.Errorf("%d times until the ACK", heard.sent)
		}
	})
}

// A call is established even if its answer and the first ACK are lost.
func TestLostDatagrams(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 1)
	d := x.registered(gbcamera.Config{Clip: clipOf(t), Quirks: gbcamera.Quirks{Loses: 1}})
	x.until("it talks", d.Talks)
	e, _ := x.watch(x.sources(1)[0].ID)
	x.until("its pictures", func() bool { return e.seen() > 3 })
}
