package gb28181

import (
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// countingTx is a transaction that counts the answers sent.
type countingTx struct {
	sip.ServerTransaction
	sent int
}

func (c *countingTx) Acks() <-chan *sip.Request { return nil }
func (c *countingTx) Respond(*sip.Response) error {
	c.sent++
	return nil
}

func TestTheAnswerToACallIsRepeatedUntilItsACK(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		began, neverAcked := time.Now(), &countingTx{}
		d := &dialog{acked: make(chan struct{})}
		if d.retransmit(t.Context(), neverAcked, nil) || time.Since(began) != 32*time.Second || neverAcked.sent != 10 {
			t.Errorf("%d times in %v", neverAcked.sent, time.Since(began))
		}
		acked := &countingTx{}
		time.AfterFunc(2*time.Second, func() { close(d.acked) })
		if !d.retransmit(t.Context(), acked, nil) || acked.sent != 2 { // after 0.5 and 1.5 s
			t.Errorf("%d times until the ACK", acked.sent)
		}
	})
}

// A call is established even if its answer and the first ACK are lost.
func TestLostDatagrams(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Devices: []Device{{ID: deviceID, Password: password, Unit: 10801, Groups: []fusion.Number{group}}}}, 1)
	d := x.registered(gbcamera.Config{Clip: clipOf(t), Quirks: gbcamera.Quirks{Loses: 1}})
	x.waitFor("it talks", d.Talks)
	e, _ := x.watch(x.waitForSources(1)[0].ID)
	x.waitFor("its pictures", func() bool { return e.seen() > 3 })
}
