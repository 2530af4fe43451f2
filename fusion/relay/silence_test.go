package relay_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// never is a value of hub.loseEvery that no test reaches. With 0, a one-way hub loses every other attempt.
const never = 1 << 30

// oneWayHub is a foreign node that never confirms anything, and loses nothing.
func oneWayHub() *hub { return &hub{oneWay: true, loseEvery: never} }

func (p *pair) wantTrouble(t *testing.T, when, want string) {
	t.Helper()
	st, err := p.relays[0].Status()
	if err != nil || len(st[0].Links) != 1 || st[0].Links[0].Trouble != want {
		t.Errorf("%s: %+v, %v", when, st, err)
	}
}

func TestSitesToWhichALinkLeadsOnlyLaterHearOfOneAnother(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), &hub{}
		h.noRoutes.Store(true)
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		h.noRoutes.Store(false)
		time.Sleep(time.Minute)
		p.wantTrouble(t, "without a message", "")
	})
}

func TestWhatWasSentInAnOutageArrivesSoonAfterIt(t *testing.T) {
	// The messages are repeated after three minutes, so some outages end just after that.
	for outage := 178 * time.Second; outage < 198*time.Second; outage += time.Second {
		bubble.Test(t, func(t *testing.T) {
			p, h := startPair(t), oneWayHub()
			p.connectHub(h)
			time.Sleep(10 * time.Second)
			p.wantTrouble(t, "before", "")
			h.setDown(true)
			for i := range 20 {
				p.records[0].do(t, command.MessagePost, numberedMessage(i))
			}
			time.Sleep(outage)
			p.wantTrouble(t, "in the outage", relay.Unanswered)
			h.setDown(false)
			time.Sleep(30 * time.Second)
			p.wantAll(t, 20)
			p.wantTrouble(t, "after it", "")
		})
	}
}

func TestWhatIsHeardAfterALongOutageHasAllSentAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t), oneWayHub()
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		h.setDown(true)
		for i := range 20 {
			p.records[0].do(t, command.MessagePost, numberedMessage(i))
		}
		time.Sleep(time.Hour)
		h.setDown(false)
		p.records[1].do(t, command.MessagePost, state.Message{From: fusion.NewNumber(2, 1), To: []fusion.Number{10100}, Text: "恢复", Precedence: fusion.Flash})
		time.Sleep(10 * time.Second)
		p.wantAll(t, 21)
	})
}

func TestStatusReportsAreGivenWhereNobodySaysWhatComes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t, hubBorder(queue.Border{Reports: true})), oneWayHub()
		p.connectHub(h)
		time.Sleep(10 * time.Second)
		request := bundle.New(bundle.Primary{Destination: bundle.IPN(1, 1), Source: bundle.IPN(5001, 7), ReportTo: bundle.IPN(6000, 0), Lifetime: 60_000, Created: bundle.Timestamp{Time: 1, Seq: 1},
			Flags: bundle.ReportReception | bundle.ReportDeletion}, make([]byte, 300))
		raw, err := request.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		h.mu.Lock()
		err = h.ends[0].deliver(raw)
		h.mu.Unlock()
		time.Sleep(time.Second)
		h.mu.Lock()
		defer h.mu.Unlock()
		b, err2 := bundle.Decode(h.last, bundle.Limits{})
		if err != nil || err2 != nil || !b.Primary.Is(bundle.AdminRecord) || b.Primary.Destination != bundle.IPN(6000, 0) {
			t.Errorf("%+v, %v, %v", b, err, err2)
		}
	})
}

// TestFragmentsOfTwoAttemptsFitTogether loses fragments, so that no attempt brings a whole bundle.
func TestFragmentsOfTwoAttemptsFitTogether(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := startPair(t, hubBorder(queue.Border{Sign: bytes.Repeat([]byte{1}, 32), Seal: bytes.Repeat([]byte{2}, 32)})), oneWayHub()
		h.fragmentSize, h.losesFragments = 400, true
		p.connectHub(h)
		for range 20 {
			p.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: strings.Repeat("汛情", 500), Precedence: fusion.Routine})
		}
		time.Sleep(10 * time.Minute)
		p.wantAll(t, 20)
		if rejected, _ := p.relays[1].Rejected(); len(rejected) > 0 {
			t.Errorf("rejected: %v", rejected)
		}
	})
}
