package satphone_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/satphone"
)

// networkTimeout is the code of a temporary +CMS ERROR.
const networkTimeout = 332

func TestAWarningReachesAllThroughAModemThatRefusesHalf(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{Refuse: networkTimeout, RefuseHalf: true})
		defer s.stop()
		time.Sleep(30 * time.Second)
		texter, text := s.Texter(nil, true), strings.Repeat("暴雨红色预警，请立即转移。", 12)
		var sending sync.WaitGroup
		var delivered atomic.Int32
		for i := range 10 {
			to, _ := texter.Address(notify.Person{Mobiles: []string{fmt.Sprint(13900001110 + i)}}, "")
			sending.Go(func() {
				count := func(ok bool) { delivered.Add(map[bool]int32{true: 1}[ok]) }
				if err := texter.Send(t.Context(), notify.Text{To: to, Text: text, Delivered: count}); err != nil {
					t.Error(err)
				}
			})
		}
		sending.Wait()
		time.Sleep(time.Minute)
		sent := s.modem.Sent()
		if len(sent) != 10 || delivered.Load() != 10 || sent[9].Text != text || sent[9].Segments != 3 {
			t.Errorf("%d delivered of %+v", delivered.Load(), sent)
		}
	})
}

func TestAWarningThatIsGivenUpDoesNotLeaveLater(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{Refuse: networkTimeout, NoNetwork: true})
		defer s.stop()
		texter := s.Texter([]handset.Person{{Number: "17401234567", Unit: 10801}}, false)
		to, _ := texter.Address(notify.Person{Unit: 10801}, "")
		other, _ := texter.Address(notify.Person{Unit: 10802, Mobiles: []string{"13900001111"}}, "")
		if err := texter.Send(t.Context(), notify.Text{To: to, Text: "转移"}); fusion.FaultOf(err) != fusion.CutOff || other != "" {
			t.Errorf("without a network: %v; somebody without a handset is at %q", err, other)
		}
		// The network is back, but refuses the text until the sender has given up.
		s.modem.Change(func(q *peer.ATQuirks) { q.NoNetwork = false })
		time.Sleep(time.Minute)
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Second)
		defer cancel()
		err := texter.Send(ctx, notify.Text{To: to, Text: "转移"})
		s.modem.Change(func(q *peer.ATQuirks) { q.Refuse = 0 })
		time.Sleep(10 * time.Minute)
		if fusion.FaultOf(err) != fusion.Busy || len(s.modem.Sent()) > 0 {
			t.Errorf("%v; sent %v", err, s.modem.Sent())
		}
	})
}

func TestWithTheSmallestConfigurationRoutineTextsGoToo(t *testing.T) {
	if c, err := (satphone.Settings{}).Config(); err != nil || c.Lowest != fusion.Routine {
		t.Errorf("lowest: %v, %v", c.Lowest, err)
	}
}
