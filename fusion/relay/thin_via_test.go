package relay_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestAThirdSiteIsReachedOverAThinHop lets site 1 write to site 3, which only site 2 reaches, by shortwave.
// Site 3 answers, and both learn that their messages have arrived.
func TestAThirdSiteIsReachedOverAThinHop(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 3)
		row.connect(0)
		a, b := newThinPipe(2, 3, shortwave, nil)
		row.relays[1].UpThin(a)
		row.relays[2].UpThin(b)
		time.Sleep(10 * time.Minute) // new sites first get the usual definitions
		for _, x := range []struct {
			from, to int
			text     string
		}{{0, 2, "台风红色预警，立即停止作业"}, {2, 0, "收到，渔船已全部回港"}} {
			began := time.Now()
			id := row.records[x.from].do(t, command.MessagePost, state.Message{From: fusion.NewNumber(fusion.Site(x.from+1), 1), To: []fusion.Number{10100}, Text: x.text, Precedence: fusion.Flash})
			for row.records[x.to].texts(t)[id] != x.text {
				if time.Sleep(time.Second); time.Since(began) > 5*time.Minute {
					t.Fatalf("message %s didn't arrive", x.text)
				}
			}
			t.Logf("from site %d to site %d in %v", x.from+1, x.to+1, time.Since(began))
		}
		time.Sleep(20 * time.Minute)
		for i := range row.relays {
			list, err := row.relays[i].Status()
			for _, s := range list {
				if err != nil || s.Waiting != 0 || s.OnTheWay != 0 {
					t.Errorf("site %d owes site %d %d ops, and %d letters of others: %v; %s", i+1, s.Site, s.Waiting, s.OnTheWay, err, s.Explained)
				}
			}
			if bad, links := row.relays[i].Rejected(); len(bad) > 0 || links > 0 {
				t.Errorf("site %d refused %v, and %d links", i+1, bad, links)
			}
		}
	})
}

// TestASiteThatWasRestoredSaysSoByAThinLink checks that a restored site gets again what it had acknowledged
// after the backup, although nobody writes.
func TestASiteThatWasRestoredSaysSoByAThinLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		connectThin := func() {
			a, b := newThinPipe(1, 2, shortwave, nil)
			row.relays[0].UpThin(a)
			row.relays[1].UpThin(b)
		}
		connectThin()
		write := func(words string) fusion.ID {
			id := row.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: words, Precedence: fusion.Priority})
			time.Sleep(5 * time.Minute)
			if row.records[1].texts(t)[id] != words {
				t.Fatalf("message %s didn't arrive", words)
			}
			return id
		}
		time.Sleep(5 * time.Minute)
		write("一")
		backup := row.records[1].mem.Clone()
		lost := write("二")
		row.stop[1]()
		r := row.records[1]
		r.mu.Lock()
		r.mem = backup
		r.mu.Unlock()
		const before = 1<<32 | 2 // site 2's first incarnation
		r.do(t, command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(before, 9), Before: before, Kind: state.Restored, Node: "node-1"})
		row.start(1)
		connectThin()
		time.Sleep(10 * time.Minute)
		if r.texts(t)[lost] != "二" {
			st, err := row.relays[0].Status()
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
	pair := thin.NewPair(thin.PairConfig{Self: 2, Neighbour: 1, Out: out, In: in, Record: r, Key: siteKey(2), Texts: coder})
	end := thin.New(thin.Config{Profile: bearer.Profile{Period: time.Minute}, Pair: pair, Tell: func(queue.Input) {},
		Clock: func() time.Time { return time.Unix(1_800_000_000, 0) }})
	f.Add([]byte("\xf812345678records"))
	f.Add([]byte("\xfc\x0a\xf812345678r\x06\xfb\x01\x01\x00r\x80"))
	f.Add(append([]byte{0xf9}, make([]byte, 70)...))
	// These begin with the header of a frame of release 0.4, with various flags.
	f.Add([]byte{0xef})
	f.Add([]byte("\xe3\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x03frame"))
	f.Add([]byte("\xee\x00\x00\x03\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01\x60\x00\x01\x01\x0012345678"))
	f.Fuzz(func(t *testing.T, message []byte) {
		if _, genuine, _ := end.Take(message); genuine {
			t.Errorf("unauthenticated frame %x is accepted", message)
		}
	})
}
