package remote

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// TestALedgerIsHeardWhatever sends a syncedList over a link that loses a third of the pages and sometimes all
// answers. In the end both sides have the same entries.
func TestALedgerIsHeardWhatever(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 5))
	l, r := newSyncedList(maxEntryToNode), newReplica(1000)
	now := time.Unix(0, 0)
	sent := make(map[fusion.ID]string)
	received := make(map[fusion.ID]string)
	for step := range 4000 {
		if step < 3000 {
			key := fusion.ID{1, byte(rng.IntN(60))}
			if body := make([]byte, rng.IntN(60)); len(body) == 0 {
				l.set(key, nil)
				delete(sent, key)
			} else {
				body[0] = byte(step)
				l.set(key, body)
				sent[key] = string(body)
			}
		}
		switch step {
		case 1000: // the other side forgets everything
			l.resendAll()
			r = newReplica(1000)
			clear(received)
		case 2000: // this side restarts, and entries that it doesn't repeat are removed
			l.head += 7
			l.resendAll()
			r.restart()
		}
		for p := l.next(now, 200, 100*time.Millisecond); p != nil; p = l.next(now, 200, 100*time.Millisecond) {
			if rng.IntN(3) == 0 {
				continue
			}
			for _, i := range r.apply(p) {
				if len(i.Body) == 0 {
					delete(received, i.Key)
				} else {
					received[i.Key] = string(i.Body)
				}
			}
		}
		if rng.IntN(2) == 0 {
			l.acknowledge(r.received, now, 100*time.Millisecond)
		}
		now = now.Add(30 * time.Millisecond)
	}
	if len(sent) != len(received) || len(l.order) != 0 || len(l.entries) != len(sent) {
		t.Fatalf("%d entries set, %d received, %d kept, %d unacknowledged",
			len(sent), len(received), len(l.entries), len(l.order))
	}
	for key, body := range sent {
		if received[key] != body {
			t.Errorf("%s was set to %q but received as %q", key, body, received[key])
		}
	}
}

// sizeLimitedLink is a link that silently drops datagrams that are too long.
type sizeLimitedLink struct {
	discardLink
	maxSize int
	deliver func([]byte)
}

func (w sizeLimitedLink) Room() bearer.Live { return bearer.Live{Rate: 1 << 30, Size: w.maxSize} }
func (w sizeLimitedLink) Send(d []byte, _ bool) bool {
	if len(d) <= w.maxSize {
		w.deliver(bytes.Clone(d))
	}
	return true
}

// TestALongDescriptionStopsNobody checks a device with very long names. The neighbour must learn of it and of
// all other sources.
func TestALongDescriptionStopsNobody(t *testing.T) {
	groups := make([]fusion.Number, 100)
	for i := range groups {
		groups[i] = 10100 + fusion.Number(i)
	}
	for _, to := range []struct {
		who     Neighbour
		maxSize int
	}{{Neighbour{Node: "b"}, 1000}, {Neighbour{Site: 2}, 404}} {
		now := time.Unix(1, 0)
		clock := func() time.Time { return now }
		sw := video.New(video.Deps{Now: clock})
		for i := range 30 {
			info := video.Info{ID: fusion.ID{byte(i + 1)}, Name: "坝顶", Groups: groups[:1], Online: true}
			if i == 3 {
				long := "x" + strings.Repeat("水库", 2000)
				info.Name, info.Folder, info.Place, info.Numbers, info.Groups = long, long, long, []string{long, long, long, long, long}, groups
			}
			if _, err := sw.Add(info, nopOrigin{}); err != nil {
				t.Fatal(err)
			}
		}
		x := New(Config{Life: 1, Self: 1, Switch: sw, Now: clock, Shared: func(fusion.Site) []fusion.Number { return groups }})
		known := newReplica(100)
		x.Up(to.who, sizeLimitedLink{maxSize: to.maxSize, deliver: func(d []byte) {
			msg, err := decodeControl(d)
			if err != nil {
				t.Fatal(err)
			}
			if msg.Sources != nil {
				for _, i := range known.apply(msg.Sources) {
					var s sourceInfo
					if command.UnmarshalLoose(i.Body, &s) != nil || s.Name == "" || !utf8.ValidString(s.Name+s.Folder) {
						t.Errorf("%s is %+v", i.Key, s)
					}
				}
			}
		}})
		for range 100 {
			hello, _ := (&controlMessage{Life: 9, PeerLife: 1, SourcesAck: known.received}).encode()
			x.Hear(to.who, hello)
			now = now.Add(300 * time.Millisecond)
			x.updateLists()
			x.tick()
		}
		if len(known.entries) != 30 || x.Status()[0].Unsaid != 0 {
			t.Errorf("%+v knows %d sources of 30, %+v", to.who, len(known.entries), x.Status())
		}
	}
}

// TestRequestsFitTheirDatagrams requests many datagrams of many streams after a long interruption.
func TestRequestsFitTheirDatagrams(t *testing.T) {
	x := New(Config{Life: 1, Switch: video.New(video.Deps{}), Now: func() time.Time { return time.Unix(1, 0) }})
	asked := 0
	x.Up(Neighbour{Site: 2}, sizeLimitedLink{maxSize: 404, deliver: func(d []byte) {
		msg, _ := decodeControl(d)
		asked += len(msg.Nacks)
	}})
	p := x.peer(Neighbour{Site: 2})
	for i := range 16 {
		a := nack{Stream: uint16(i) + 1000}
		for n := range maxNackNumbers {
			a.Numbers = append(a.Numbers, uint16(n)+1000)
		}
		p.nacks = append(p.nacks, a)
	}
	if x.tick(); asked != 16 {
		t.Errorf("%d of 16 nacks were sent", asked)
	}
}

// TestListsAreMadeWhenThereIsNeed checks that lists are updated when a source, its audience or the shared
// groups change, and otherwise only rarely.
func TestListsAreMadeWhenThereIsNeed(t *testing.T) {
	now, rebuilds := time.Unix(1, 0), 0
	shared := []fusion.Number{10100}
	sw := video.New(video.Deps{Now: func() time.Time { return now }})
	x := New(Config{
		Life: 1, Self: 1, Switch: sw, Now: func() time.Time { return now }, Shared: func(fusion.Site) []fusion.Number { return shared },
		Shown: func(fusion.ID) []fusion.Number { rebuilds++; return nil },
	})
	defer sw.Subscribe(x.Changed)()
	s, _ := sw.Add(video.Info{ID: fusion.ID{1}, Groups: []fusion.Number{10100, 10200}, Online: true}, nopOrigin{})
	x.Up(Neighbour{Site: 2}, discardLink{})
	run := func(d time.Duration) int {
		rebuilds = 0
		for end := now.Add(d); now.Before(end); now = now.Add(listPause) {
			x.updateLists()
		}
		return rebuilds
	}
	run(time.Second)
	if n := run(time.Minute); n < 5 || n > 7 {
		t.Errorf("the lists were rebuilt %d times in an idle minute, want about 6", n)
	}
	s.Change(video.Info{Groups: shared})
	if n := run(time.Second); n != 1 {
		t.Errorf("the lists were rebuilt %d times after a source changed, want once", n)
	}
	shared = []fusion.Number{10100, 10200}
	if n := run(2 * time.Second); n != 1 {
		t.Errorf("the lists were rebuilt %d times after another group was shared, want once", n)
	}
}

// An entry that is too long for any datagram is counted and skipped, and doesn't hold up the next one.
func TestAWordThatFitsNowhereIsSkipped(t *testing.T) {
	l, r := newSyncedList(maxEntryToSite), newReplica(10)
	l.set(fusion.ID{1}, make([]byte, maxEntryToSite+1))
	l.set(fusion.ID{2}, []byte{1})
	if p := l.next(time.Unix(0, 0), 400, time.Second); p == nil || len(r.apply(p)) != 1 || l.tooLong != 1 {
		t.Errorf("%+v, %d skipped", p, l.tooLong)
	}
}

func TestMendsGrowWithTheLoss(t *testing.T) {
	for _, c := range []struct {
		pictures int
		loss     uint16
		want     int
	}{{16, 0, 1}, {16, 10, 2}, {7, 10, 1}, {1, 10, 1}, {16, 100, 6}, {16, 900, maxRepairs}} {
		if got := repairCount(c.pictures, c.loss); got != c.want {
			t.Errorf("%d datagrams at %d ‰ loss: %d repair datagrams, want %d", c.pictures, c.loss, got, c.want)
		}
	}
}

// FuzzHear passes any datagram to a peer, also for an open stream.
func FuzzHear(f *testing.F) {
	msg := controlMessage{Life: 7, PeerLife: 1,
		Sources: &page{Upto: 1, Head: 1,
			Items: []item{{Key: fusion.ID{3}, Body: encodeEntry(sourceInfo{Name: "x", Online: true})}}},
		Streams: &page{Upto: 1, Head: 1,
			Items: []item{{Key: fusion.ID{1}, Body: encodeEntry(streamState{Request: &streamRequest{Stream: 4}})}}}}
	b, _ := msg.encode()
	f.Add(b, []byte{})
	msg.Streams.Items[0].Body = encodeEntry(streamState{Request: &streamRequest{Stream: 5, PerLayer: true,
		Layers: layerRequests{{Rate: 1}, {}, {Rate: 1 << 40, Keys: 2}}}})
	perLayer, _ := msg.encode()
	f.Add(b, perLayer)
	picture := appendPiece(append(header{kind: kindPicture, stream: 1, index: 0}.append(nil), 0, 1, 0, 0, 0, 2),
		piece{data: []byte{0x65, 1, 2}, continues: true})
	f.Add(picture, appendPiece(append(header{kind: kindContinued, stream: 1, number: 1, index: 1}.append(nil), 0, 1, 0, 0,
		0, 2), piece{data: []byte{3}, marker: true}))
	f.Add(append(header{kind: kindRepair, stream: 1, number: 2, index: 2}.append(nil), 2, 1, 0, 9, kindPicture, 1, 2, 3,
		4, 5, 6, 7, 8, 9), picture)
	f.Fuzz(func(t *testing.T, one, two []byte) {
		now := time.Unix(1, 0)
		sw := video.New(video.Deps{Now: func() time.Time { return now }})
		x := New(Config{Life: 1, Switch: sw, Now: func() time.Time { return now }})
		n := Neighbour{Node: "b"}
		x.Up(n, discardLink{})
		p := x.peer(n)
		p.receive(encodeEntry(nil))
		s, _ := sw.Add(video.Info{ID: fusion.ID{1}, Codec: video.H264, Online: true}, nopOrigin{})
		_, _ = sw.Watch(s.Info().ID, &outbound{peer: p})
		b := &remoteSource{exchange: x, id: fusion.ID{2},
			offers: map[*peer]offer{p: {Info: video.Info{ID: fusion.ID{2}, Online: true}}}}
		x.sources[b.id] = b
		x.updateSource(b)
		b.Start()
		for range 3 {
			for _, d := range [][]byte{one, two} {
				x.Hear(n, bytes.Clone(d))
			}
			now = now.Add(300 * time.Millisecond)
			x.updateLists()
			x.tick()
		}
	})
}

// If a newer or malicious neighbour names an unknown codec, the source is shown but can't be watched.
func TestASourceWithAnUnknownCodecCannotBeWatched(t *testing.T) {
	if i := (sourceInfo{Name: "x", Codec: 200, Online: true}).info(fusion.ID{1}); i.Codec != 0 || i.Online {
		t.Errorf("unknown codec: got %+v, want an offline source without a codec", i)
	}
	if i := (sourceInfo{Name: "x", Codec: uint8(video.VP8), Online: true}).info(fusion.ID{1}); i.Codec != video.VP8 ||
		!i.Online {
		t.Errorf("known codec: got %+v, want an online VP8 source", i)
	}
}

func TestWhatANeighbourWantsIsBounded(t *testing.T) {
	w := (&streamRequest{Stream: 4, MaxLayer: 200, Rate: 1 << 63, Loss: 65_000, Keys: 7,
		Layers: layerRequests{1: {Rate: 1 << 63}}}).bounded()
	if *w != (streamRequest{Stream: 4, MaxLayer: video.MaxLayers - 1, Rate: video.Unlimited, Loss: maxLoss, Keys: 7,
		Layers: layerRequests{1: {Rate: video.Unlimited}}}) || (*streamRequest)(nil).bounded() != nil {
		t.Errorf("the bounded request is %+v", w)
	}
	// The neighbour's reason for ending a stream is sanitised too.
	for ended, reason := range map[string]string{"offline": "offline", "closed": "source_ended", "\n": "source_ended"} {
		if got := (&streamReport{Ended: ended}).reason(); got != reason {
			t.Errorf("reason %q is passed on as %q", ended, got)
		}
	}
}

// FuzzFlow reads any entry of a neighbour about a source. The result must stay within valid limits.
func FuzzFlow(f *testing.F) {
	f.Add(encodeEntry(sourceInfo{Name: "坝顶", Codec: 1, Online: true, Groups: []fusion.Number{10100},
		Number: []string{"34020000001310000001"}}))
	f.Add(encodeEntry(sourceInfo{Codec: 4, Online: true}))
	f.Add(encodeEntry(streamState{Request: &streamRequest{Stream: 1, MaxLayer: 9, Rate: 1 << 60, Loss: 2000}}))
	f.Add(encodeEntry(streamState{Report: &streamReport{Step: 7, Layer: 8, Every: 1 << 31, Why: 99, Ended: "closed"}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		var s sourceInfo
		if command.UnmarshalLoose(b, &s) == nil {
			i := s.info(fusion.ID{1})
			if i.Codec > video.VP8 || len(i.Groups) > maxGroups || len(i.Numbers) > maxNumbers || max(len(i.Name), len(i.Folder), len(i.Place), len(i.Kind), len(i.SteeredBy)) > maxText {
				t.Errorf("%+v", i)
			}
		}
		var w streamState
		if command.UnmarshalLoose(b, &w) != nil {
			return
		}
		if w := w.Request.bounded(); w != nil &&
			(w.MaxLayer >= video.MaxLayers || repairCount(maxBlock, w.Loss) > maxRepairs) {
			t.Errorf("%+v", w)
		}
		if w.Report != nil {
			if s := w.Report.shown(); s.Step > video.Nothing || s.Layer >= video.MaxLayers || s.Why > video.LinkLost ||
				s.Every > time.Hour || w.Report.reason() == "closed" {
				t.Errorf("%+v", s)
			}
		}
	})
}

// The rate that a neighbour asks for stays valid when the source turns out, seconds later, to have no larger
// layers.
func TestTheRateOfANeighbourStays(t *testing.T) {
	now := time.Unix(1, 0)
	sw := video.New(video.Deps{Now: func() time.Time { return now }})
	x := New(Config{Life: 1, Switch: sw, Now: func() time.Time { return now }})
	n := Neighbour{Node: "b"}
	x.Up(n, discardLink{})
	p := x.peer(n)
	b := &remoteSource{exchange: x, id: fusion.ID{2},
		offers: map[*peer]offer{p: {Info: video.Info{ID: fusion.ID{2}, Codec: video.H264, Online: true}}}}
	x.sources[b.id] = b
	x.updateSource(b)
	v, err := sw.WatchWithin(b.id, &outbound{peer: p}, 500_000, 2)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 40 {
		now = now.Add(video.Beat)
		b.pushTarget.Load().Push(&video.Packet{Seq: uint16(i), Time: uint32(i) * 9000, Marker: true,
			Payload: []byte{0x65, 1, 2}})
		sw.Tick()
	}
	if v.Shown().Step != video.Moving || b.request.Rate != 400_000 {
		t.Errorf("shown %+v, requested %+v; want moving pictures at 400 kbit/s", v.Shown(), b.request)
	}
}

// Streams on one link wait for each other.
func TestABacklogCountsWhatGoesMeanwhile(t *testing.T) {
	p := &peer{room: bearer.Live{Rate: 80_000}}
	p.outbound = []*outbound{{peer: p, backlog: 5000}, {peer: p, backlog: 50_000}, {peer: p}}
	for i, want := range []time.Duration{time.Second, 5500 * time.Millisecond, 0} {
		if got := p.outbound[i].backlogTime(); got != want {
			t.Errorf("the backlog of stream %d takes %v, want %v", i, got, want)
		}
	}
}

type nopOrigin struct{}

func (nopOrigin) Start()             {}
func (nopOrigin) Stop()              {}
func (nopOrigin) KeyFrame(uint8)     {}
func (nopOrigin) Rate(uint8, uint64) {}

type discardLink struct{}

func (discardLink) Send([]byte, bool) bool { return true }
func (discardLink) Room() bearer.Live      { return bearer.Live{Rate: 1 << 30, Size: 1000} }
func (discardLink) Delay() time.Duration   { return 100 * time.Millisecond }
