package relay_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestAThirdSiteIsReachedOverAThinHop lets the province write to an island that only the county reaches, by
// shortwave. The island answers, and both learn that their messages have arrived.
func TestAThirdSiteIsReachedOverAThinHop(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 3)
		w.connect(0)
		a, b := newPackets(2, 3, shortwave, nil)
		w.d[1].UpThin(a)
		w.d[2].UpThin(b)
		time.Sleep(10 * time.Minute) // new sites first get the usual definitions
		for _, x := range []struct {
			from, to int
			text     string
		}{{0, 2, "台风红色预警，立即停止作业"}, {2, 0, "收到，渔船已全部回港"}} {
			began := time.Now()
			id := w.r[x.from].do(t, command.MessagePost, state.Message{From: fusion.NewNumber(fusion.Site(x.from+1), 1), To: []fusion.Number{10100}, Text: x.text, Precedence: fusion.Flash})
			for w.r[x.to].texts(t)[id] != x.text {
				if time.Sleep(time.Second); time.Since(began) > 5*time.Minute {
					t.Fatalf("%s: it has not come", x.text)
				}
			}
			t.Logf("from site %d to site %d in %v", x.from+1, x.to+1, time.Since(began))
		}
		time.Sleep(20 * time.Minute)
		for i := range w.d {
			list, err := w.d[i].Status()
			for _, s := range list {
				if err != nil || s.Waiting != 0 || s.OnTheWay != 0 {
					t.Errorf("site %d owes site %d %d ops, and %d letters of others: %v; %s", i+1, s.Site, s.Waiting, s.OnTheWay, err, s.Explained)
				}
			}
			if bad, links := w.d[i].Rejected(); len(bad) > 0 || links > 0 {
				t.Errorf("site %d refused %v, and %d links", i+1, bad, links)
			}
		}
	})
}

// TestASiteThatWasRestoredSaysSoByAThinLink checks that a restored site gets again what it had acknowledged
// after the backup, although nobody writes.
func TestASiteThatWasRestoredSaysSoByAThinLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		tie := func() {
			a, b := newPackets(1, 2, shortwave, nil)
			w.d[0].UpThin(a)
			w.d[1].UpThin(b)
		}
		tie()
		write := func(words string) fusion.ID {
			id := w.r[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: words, Precedence: fusion.Priority})
			time.Sleep(5 * time.Minute)
			if w.r[1].texts(t)[id] != words {
				t.Fatalf("%s: it has not come", words)
			}
			return id
		}
		time.Sleep(5 * time.Minute)
		write("一")
		backup := w.r[1].mem.Clone()
		lost := write("二")
		w.end[1]()
		r := w.r[1]
		r.mu.Lock()
		r.mem = backup
		r.mu.Unlock()
		const before = 1<<32 | 2
		r.do(t, command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(before, 9), Before: before, Kind: state.Restored, Node: "node-1"})
		w.start(1)
		tie()
		time.Sleep(10 * time.Minute)
		if r.texts(t)[lost] != "二" {
			st, err := w.d[0].Status()
			t.Errorf("what was acknowledged after the backup has not come again: %+v, %v", st, err)
		}
	})
}

// FuzzThinMessage checks that a forwarding site accepts only messages that were made with the pair's key, and
// only in the name of sites that the neighbour forwards for.
func FuzzThinMessage(f *testing.F) {
	own, other := boxKey(nil, 2), boxKey(nil, 1)
	out, in, err := compact.Keys(2, own, 1, other.PublicKey().Bytes())
	if err != nil {
		f.Fatal(err)
	}
	r := newRecord(&testing.T{}, 2, 1)
	coder := text.NewCoder()
	end := queue.NewThin(queue.ThinConfig{Self: 2, Neighbour: 1, Out: out, In: in, Record: r, Key: siteKey(2), Coder: coder})
	f.Add([]byte{0xef})
	f.Add([]byte("\xe3\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x03frame"))
	f.Add([]byte("\xee\x00\x00\x03\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01\x60\x00\x01\x01\x0012345678"))
	f.Fuzz(func(t *testing.T, message []byte) {
		if frame, err := end.In(time.Unix(1_800_000_000, 0), message); err == nil {
			t.Errorf("%x is taken as %x, and nobody signed it", message, frame)
		}
	})
}
