package webrtc

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"

	"github.com/guantong-net/guantong/fusion/video"
)

// bottleneck simulates a link with a fixed rate and a queue, on a fake clock.
type bottleneck struct {
	now          time.Time
	bps          int
	idleAt       time.Time // when the queue is empty
	estimator    bandwidthEstimator
	arrivals     *twcc.Recorder
	lastFeedback time.Time
	decreases    int
	random       *rand.Rand
	jitter       time.Duration
}

func newBottleneck(bps int) *bottleneck {
	at := time.Unix(1_700_000_000, 0)
	return &bottleneck{
		now: at, idleAt: at, lastFeedback: at, bps: bps, arrivals: twcc.NewRecorder(1),
		random: rand.New(rand.NewPCG(1, 2)),
	}
}

// send sends pictures at 25 a second for a while, at a rate, and reports their arrival.
func (n *bottleneck) send(t *testing.T, bps int, d time.Duration) {
	t.Helper()
	const size = 1200
	var header [transportSeqSize]byte
	for end := n.now.Add(d); n.now.Before(end); n.now = n.now.Add(40 * time.Millisecond) {
		for range max(bps/25/8/size, 1) {
			seq := n.estimator.next
			n.estimator.stampTransportSeq(header[:], 4, size, n.now)
			if n.idleAt.Before(n.now) {
				n.idleAt = n.now
			}
			n.idleAt = n.idleAt.Add(time.Duration(size*8) * time.Second / time.Duration(n.bps))
			n.arrivals.Record(7, seq, n.idleAt.Add(time.Duration(n.random.Int64N(int64(n.jitter)+1))).UnixMicro())
		}
		if n.now.Sub(n.lastFeedback) < 100*time.Millisecond {
			continue
		}
		n.lastFeedback = n.now
		for _, p := range n.arrivals.BuildFeedbackPacket() {
			cc := p.(*rtcp.TransportLayerCC)
			cc.ReferenceTime &= 1<<24 - 1 // as on the wire
			if n.estimator.onFeedback(cc, n.now) {
				n.decreases++
			}
		}
		n.estimator.increase(n.now)
	}
}

func TestAWayWithRoomHasNoLimit(t *testing.T) {
	n := newBottleneck(10_000_000)
	n.jitter = 8 * time.Millisecond
	n.send(t, 2_000_000, 2*time.Minute)
	if n.estimator.limit != 0 {
		t.Errorf("a limit of %d bit/s after %d decreases, want none", n.estimator.limit, n.decreases)
	}
}

// Congestion is detected before the queue is a second long, and the limit comes near the link's rate.
func TestAWayThatFillsUpIsFoundOut(t *testing.T) {
	n := newBottleneck(1_000_000)
	n.jitter = 3 * time.Millisecond
	n.send(t, 600_000, 20*time.Second)
	if n.estimator.limit != 0 {
		t.Errorf("a limit of %d bit/s without congestion", n.estimator.limit)
	}
	for range 100 {
		if n.send(t, 2_000_000, 40*time.Millisecond); n.estimator.limit != 0 {
			break
		}
	}
	if wait := n.idleAt.Sub(n.now); n.estimator.limit < 600_000 || n.estimator.limit > 1_000_000 || wait > time.Second {
		t.Errorf("limit %d bit/s, the queue is %v long", n.estimator.limit, wait)
	}
	n.send(t, 600_000, time.Minute)
	if n.estimator.limit < 1_200_000 && n.estimator.limit != 0 {
		t.Errorf("after a calm minute still %d bit/s", n.estimator.limit)
	}
}

// The client's clock wraps around every 12 days. That neither looks like congestion nor hides it.
func TestAWayIsWatchedWhenTheClientsClockComesRound(t *testing.T) {
	n := newBottleneck(1_000_000)
	const wrapPeriod = 64 * time.Millisecond << 24
	n.now = time.Unix(0, 0).Add(100*wrapPeriod - 10*time.Second)
	n.idleAt, n.lastFeedback = n.now, n.now
	n.send(t, 600_000, 20*time.Second)
	if recent := n.estimator.arriving.recent(n.now); n.estimator.limit != 0 || recent > 800_000 {
		t.Errorf("limit %d bit/s, %d arrive, though 600000 are sent and fit", n.estimator.limit, recent)
	}
	n.send(t, 2_000_000, 4*time.Second)
	if n.estimator.limit < 600_000 || n.estimator.limit > 1_000_000 {
		t.Errorf("limit %d bit/s on a link that carries 1000000", n.estimator.limit)
	}
}

// A busy processor looks like congestion, so the limit recovers soon after a single event. If the link has
// really become slow, the limit follows within seconds.
func TestTroubleWhileLittleIsSent(t *testing.T) {
	n := newBottleneck(10_000_000)
	n.send(t, 1_000_000, 10*time.Second)
	if !n.estimator.decrease(20_000, n.now) || n.estimator.limit < 200_000 {
		t.Errorf("%d bit/s after a still", n.estimator.limit)
	}
	for range 15 {
		n.now = n.now.Add(time.Second)
		n.estimator.increase(n.now)
	}
	if n.estimator.limit < 700_000 {
		t.Errorf("%d bit/s 15 s later", n.estimator.limit)
	}
	// Now the congestion lasts.
	for range 12 {
		n.now = n.now.Add(decreaseHold)
		n.estimator.decrease(40_000, n.now)
	}
	if n.estimator.limit > 50_000 {
		t.Errorf("still %d bit/s on a link that carries 40000", n.estimator.limit)
	}
}

func TestLossLimits(t *testing.T) {
	w, now := bandwidthEstimator{}, time.Unix(1000, 0)
	if w.onLoss(20, 1_000_000, now) || w.limit != 0 {
		t.Error("a loss of 8 in 100 set a limit")
	}
	if !w.onLoss(128, 1_000_000, now) || w.limit != 750_000 {
		t.Errorf("half of it lost: %d bit/s", w.limit)
	}
}

func FuzzFeedback(f *testing.F) {
	n := newBottleneck(1_000_000)
	n.send(&testing.T{}, 500_000, time.Second)
	for range 9 {
		n.arrivals.Record(7, n.estimator.next, n.now.UnixMicro())
		n.estimator.stampTransportSeq(make([]byte, transportSeqSize), 4, 100, n.now)
	}
	b, err := rtcp.Marshal(n.arrivals.BuildFeedbackPacket())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Fuzz(func(_ *testing.T, data []byte) {
		packets, err := rtcp.Unmarshal(data)
		if err != nil {
			return
		}
		for _, p := range packets {
			if cc, ok := p.(*rtcp.TransportLayerCC); ok {
				n.estimator.onFeedback(cc, n.now)
			}
		}
	})
}

// However its sources number their packets, a slot uses a sequence number twice only for a retransmission, and
// leaves no large gap.
func TestASlotsNumbersAreUsedOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	now := time.Unix(1000, 0)
	p := pane{highestSeq: 0x7FF0, lastTimestamp: 1<<32 - 5000, lastTimestampAt: now}
	used, last := make(map[uint32]bool), p.highestSeq
	wraps := uint32(0)
	seq, ts := uint16(0), uint32(0)
	for range 200_000 {
		now = now.Add(2 * time.Millisecond)
		switch random.IntN(3000) {
		case 0: // another source
			p.offsetsSet, seq, ts = false, uint16(random.Uint32()), random.Uint32()
		case 1: // a large gap
			seq += uint16(random.IntN(20000))
		case 2: // a small gap
			seq += uint16(random.IntN(100))
		}
		seq, ts = seq+1, ts+180
		out := seq
		if random.IntN(50) == 0 { // a late or repeated packet
			out -= uint16(random.IntN(40))
		}
		got, _, repeat, ok := p.stamp(&video.Target{Seq: out, Time: ts}, now)
		if !ok {
			continue
		}
		gap := int16(got - last)
		if gap > maxSeqGap {
			t.Fatalf("%d after %d", got, last)
		}
		if gap > 0 {
			if got < last {
				wraps++
			}
			last = got
		}
		full := wraps<<16 | uint32(got)
		if got > last { // from before the wrap
			full -= 1 << 16
		}
		if used[full] != repeat {
			t.Fatalf("%d: used %t, repeat %t", got, used[full], repeat)
		}
		used[full] = true
	}
}
