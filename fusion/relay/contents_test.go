package relay_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// disk is a real file store with the relay's interface.
type disk struct {
	*files.Store
	low    *atomic.Bool // the remaining space is reserved for the site itself
	broken *sync.Map    // contents that can't be read, by name, from an offset on
}

var errDisk = errors.New("input/output error")

func (d disk) Open(ctx context.Context, name string) (io.ReadSeekCloser, error) {
	f, err := d.Store.Open(ctx, name)
	if from, yes := d.broken.Load(name); yes && err == nil {
		return breaking{f, from.(int64)}, nil
	}
	return f, err
}

// breaking is a file that can't be read from an offset on.
type breaking struct {
	io.ReadSeekCloser
	from int64
}

func (b breaking) Read(p []byte) (int, error) {
	at, err := b.Seek(0, io.SeekCurrent)
	if err != nil || at >= b.from {
		return 0, errors.Join(errDisk, err)
	}
	return b.ReadSeekCloser.Read(p[:min(int64(len(p)), b.from-at)])
}

var errFull = fusion.E(fusion.Full, "disk_reserve", "little is free")

func (d disk) Receive(name string, size int64) (relay.Part, error) {
	if d.low.Load() {
		return nil, errFull
	}
	p, err := d.Store.Receive(name, size)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// row is sites in a row. Each is a neighbour only of the next ones, and forwards.
type row struct {
	t   *testing.T
	r   []*record
	d   []*relay.Relay
	f   []disk
	dir []string
	end []func()

	fetched func() []fusion.Site // fetched by other nodes of the last site

	low, full atomic.Bool // the disk of the last site

	texts relay.Texts // one coder for all, because it takes a moment to make
}

func startRow(t *testing.T, n int) *row {
	w := &row{t: t, r: make([]*record, n), d: make([]*relay.Relay, n), f: make([]disk, n), dir: make([]string, n), end: make([]func(), n)}
	for i := range n {
		self := fusion.Site(i + 1)
		r := &record{site: self, mem: kv.NewMemory(), machine: state.New(), changed: make(chan struct{})}
		w.r[i], w.dir[i] = r, t.TempDir()
		r.do(t, command.SiteSet, state.Site{Number: self, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(self)})
		r.do(t, command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
		r.do(t, command.UnitSet, state.Unit{Number: fusion.NewNumber(self, 1), Name: "终端", Kind: state.PersonUnit})
		for j := range n {
			if other := fusion.Site(j + 1); other != self {
				p := state.Peer{Site: other, Name: "站", CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(other)).Public().(ed25519.PublicKey), Box: boxKey(t, other).PublicKey().Bytes()}
				if next := self + 1; other > next {
					p.Via = []fusion.Site{next}
				} else if before := self - 1; other < before {
					p.Via = []fusion.Site{before}
				}
				r.do(t, command.PeerSet, p)
			}
		}
	}
	w.r[0].do(t, command.GroupSet, state.Group{Number: 10100, Name: "指挥", Kind: state.TalkGroup})
	w.r[0].do(t, command.GroupShare, state.GroupSharing{Group: 10100, Sites: []fusion.Site{fusion.Site(n)}})
	for i := range n {
		w.start(i)
	}
	t.Cleanup(func() {
		for _, end := range w.end {
			end()
		}
	})
	return w
}

// start starts a site's relay with its existing disk and record.
func (w *row) start(i int) {
	ctx, stop := context.WithCancel(context.WithoutCancel(w.t.Context()))
	low, full := new(atomic.Bool), new(atomic.Bool)
	if i == len(w.d)-1 {
		low, full = &w.low, &w.full
	}
	store, err := files.Open(files.Config{Dir: filepath.Join(w.dir[i], "files"), Now: time.Now, Rand: rand.Reader, Room: func(int64) error {
		if full.Load() {
			return errFull
		}
		return nil
	}})
	if err != nil {
		w.t.Fatal(err)
	}
	self := fusion.Site(i + 1)
	w.f[i] = disk{store, low, new(sync.Map)}
	d := relay.New(relay.Config{Self: self, Key: siteKey(self), Box: boxKey(w.t, self), Texts: &w.texts, Record: w.r[i], Files: w.f[i], Fetched: func() []fusion.Site {
		if w.fetched == nil || i < len(w.d)-1 {
			return nil
		}
		return w.fetched()
	}})
	w.d[i] = d
	var running sync.WaitGroup
	running.Go(func() { _ = d.Run(ctx, func(context.Context) {}) })
	w.end[i] = sync.OnceFunc(func() { stop(); running.Wait() })
	synctest.Wait()
}

// slow is a pipe with a limited rate. It counts what it carries.
type slow struct {
	*pipe
	mu     sync.Mutex
	octets int
	times  time.Duration // how many times slower than 1 Mbit/s
}

func (s *slow) Profile() bearer.Profile {
	return bearer.Profile{Name: "slow", Rate: 1_000_000, Frame: 1000, Lowest: fusion.Routine}
}

func (s *slow) Send(p fusion.Precedence, f []byte) error {
	time.Sleep(time.Duration(len(f)) * 8 * time.Microsecond * max(s.times, 1))
	s.mu.Lock()
	s.octets += len(f)
	s.mu.Unlock()
	return s.pipe.Send(p, f)
}

func (s *slow) carried() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.octets
}

// connect links a site and the next one, and returns the first one's end.
func (w *row) connect(i int) *slow { return w.connectAt(i, 1) }

// connectAt is connect with a link that is slower in the first one's direction.
func (w *row) connectAt(i int, times time.Duration) *slow {
	a, b := newPipe(fusion.Site(i+1), fusion.Site(i+2))
	x := &slow{pipe: a, times: times}
	w.d[i].Up(x)
	w.d[i+1].Up(&slow{pipe: b})
	return x
}

// photo stores a file at site 1 and sends it.
func (w *row) photo(octets int, p fusion.Precedence) (id fusion.ID, name string) {
	return w.photoOf(0, 10100, octets, p)
}

// photoOf is photo for any site and group.
func (w *row) photoOf(i int, group fusion.Number, octets int, p fusion.Precedence) (id fusion.ID, name string) {
	data := make([]byte, octets)
	r := mathrand.NewChaCha8([32]byte{byte(octets)})
	_, _ = r.Read(data)
	name, err := w.f[i].Put(data)
	if err != nil {
		w.t.Fatal(err)
	}
	if sum := sha256.Sum256(data); name != "sha256:"+hex.EncodeToString(sum[:]) {
		w.t.Fatal(name)
	}
	a := state.Attachment{Hash: name, Name: "照片.jpg", Type: "image/jpeg", Size: int64(octets)}
	w.r[i].do(w.t, command.FileStored, a)
	from := fusion.NewNumber(fusion.Site(i+1), 1)
	id = w.r[i].do(w.t, command.MessagePost, state.Message{From: from, To: []fusion.Number{group}, Attachments: []state.Attachment{a}, Precedence: p})
	return id, name
}

// content returns what a site's record says about a content.
func (w *row) content(i int, name string) (x state.Content, there bool) {
	err := w.r[i].View(func(v *state.View) (err error) {
		x, there, err = v.Content(name)
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return x, there
}

func (w *row) named(i int, name string) (yes bool) {
	err := w.r[i].View(func(v *state.View) (err error) {
		yes, err = v.FileReferenced(name)
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return yes
}

func TestAnAttachmentGoesOnWhereItBrokeAndFlashPassesIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const size = 2_000_000 // 16 s
		w := startRow(t, 2)
		link := w.connect(0)
		id, name := w.photo(size, fusion.Priority)
		time.Sleep(8 * time.Second)
		if got := w.r[1].texts(t); len(got) != 1 {
			t.Fatalf("the message waits for its photo: %v", got)
		}
		x, there := w.content(1, name)
		if !there || x.Have == 0 || x.Have >= size || len(x.Of) != 1 || x.Of[0] != id || w.named(1, name) {
			t.Fatalf("half-way: %+v, %v", x, there)
		}
		flash := w.r[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		time.Sleep(200 * time.Millisecond)
		if got := w.r[1].texts(t); got[flash] == "" {
			t.Error("flash waits for a photo")
		}
		link.Close("test")
		time.Sleep(time.Minute)
		w.end[1]() // the receiver is restarted
		w.start(1)
		again := w.connect(0)
		time.Sleep(30 * time.Second)
		if _, ok := w.f[1].Has(name); !ok || !w.named(1, name) {
			t.Fatal("it did not arrive")
		}
		if x, there := w.content(1, name); there {
			t.Errorf("it arrived, and is still on its way: %+v", x)
		}
		if sum := link.carried() + again.carried(); sum > size*11/10 {
			t.Errorf("%d octets were sent for %d: it began anew", sum, size)
		}
	})
}

func TestAnAttachmentPassesThroughAThirdSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 3)
		w.connect(0)
		w.connect(1)
		_, name := w.photo(300_000, fusion.Routine)
		time.Sleep(time.Minute)
		if _, ok := w.f[2].Has(name); !ok || !w.named(2, name) {
			t.Error("it did not arrive")
		}
		if w.named(1, name) {
			t.Error("the site on the way names it")
		}
	})
}

func TestAContentThatItsSiteHasNoMoreIsSaidSo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 3)
		w.connect(0)
		_, name := w.photo(300_000, fusion.Routine)
		time.Sleep(10 * time.Second)
		w.r[0].do(t, command.Expire, state.ExpireChange{Now: state.Millis(time.Now().Add(1000 * time.Hour).UnixMilli()), Messages: state.Millis(time.Now().Add(time.Hour).UnixMilli()), Limit: 1000})
		w.r[0].do(t, command.Expire, state.ExpireChange{Now: state.Millis(time.Now().Add(1000 * time.Hour).UnixMilli()), Limit: 1000})
		if w.named(0, name) {
			t.Fatal("retention has left it")
		}
		if err := w.f[0].Remove(name); err != nil {
			t.Fatal(err)
		}
		w.connect(1)
		time.Sleep(time.Minute)
		if x, there := w.content(2, name); !there || !x.Gone {
			t.Errorf("%+v, %v", x, there)
		}
	})
}

func TestAContentThatIsAlteredOnTheWayIsNotTaken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		_, name := w.photo(50_000, fusion.Routine)
		path := filepath.Join(w.dir[0], "files", "content", name[7:9], name[7:])
		good, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		bad := bytes.Clone(good)
		bad[20_000] ^= 1
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		w.connect(0)
		time.Sleep(10 * time.Second)
		if _, ok := w.f[1].Has(name); ok || w.named(1, name) {
			t.Fatal("it was taken")
		}
		if err := os.WriteFile(path, good, 0o600); err != nil {
			t.Fatal(err)
		}
		time.Sleep(11 * time.Minute)
		if _, ok := w.f[1].Has(name); !ok {
			t.Error("the good one was not taken afterwards")
		}
	})
}

func TestALateBurstIsFetchedOnceNobodyCanHaveHeardItLive(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		data := bytes.Repeat([]byte("speech "), 5000)
		name, err := w.f[0].Put(data)
		if err != nil {
			t.Fatal(err)
		}
		w.connect(0)
		time.Sleep(5 * time.Second)
		b := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 5000, Heard: 5000, Codec: "opus", File: name,
			Size: int64(len(data)), Precedence: fusion.Routine, EndCause: "released"}
		b.ID = w.r[0].do(t, command.BurstIndex, b)
		time.Sleep(7 * time.Second)
		if _, here := w.f[1].Has(name); here {
			t.Error("it was fetched before the other site's own recording could be there")
		}
		time.Sleep(30 * time.Second)
		var got state.Burst
		var heard []state.Carriage
		err = w.r[1].View(func(v *state.View) (err error) {
			got, err = v.Burst(b.ID)
			return err
		})
		if err != nil || !got.Late || got.OnItsWay() {
			t.Errorf("%+v, %v", got, err)
		}
		err = w.r[0].View(func(v *state.View) (err error) {
			heard, err = v.Carriages(b.ID)
			return err
		})
		if err != nil || len(heard) != 1 || heard[0].State != state.HeardLate {
			t.Errorf("%+v, %v", heard, err)
		}
	})
}

func TestContentsGoByHandOnceAndGoOnWhereAFileWasCutShort(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		_, name := w.photo(1_500_000, fusion.Routine)
		export := func(from int) (file [][]byte) {
			t.Helper()
			if err := w.d[from].Export(t.Context(), fusion.Site(2-from), func(b []byte) error { file = append(file, b); return nil }); err != nil {
				t.Fatal(err)
			}
			return file
		}
		bring := func(to int, file [][]byte) relay.Imported {
			t.Helper()
			in, err := w.d[to].Import(t.Context(), fusion.Site(2-to), file)
			if err != nil || len(in.Rejected) > 0 {
				t.Fatalf("%+v, %v", in, err)
			}
			return in
		}
		file := export(0)
		bring(1, file[:len(file)-2]) // the end of the file is missing
		if _, here := w.f[1].Has(name); here {
			t.Fatal("it is whole without its end")
		}
		if x, there := w.content(1, name); !there || x.From != 1 {
			t.Fatalf("%+v", x)
		}
		bring(0, export(1)) // brings the acknowledgement, and the list with the missing photo
		again := export(0)
		if in := bring(1, again); in.Contents != 1 {
			t.Errorf("%+v", in)
		}
		if _, here := w.f[1].Has(name); !here || !w.named(1, name) {
			t.Error("it is not here")
		}
		if in := bring(1, again); in.Contents != 0 || in.Taken != 0 {
			t.Errorf("imported twice: %+v", in)
		}
		bring(0, export(1))
		if file := export(0); len(file) > 4 {
			t.Errorf("nothing is lacking, and %d bundles go", len(file))
		}
	})
}

// TestAPhotoThatCannotBeReadKeepsNothingElseFromGoingByHand uses a photo that can't be read at all, and one
// that breaks off in the middle.
func TestAPhotoThatCannotBeReadKeepsNothingElseFromGoingByHand(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		_, bad := w.photo(600_001, fusion.Routine)
		_, half := w.photo(600_002, fusion.Routine)
		_, good := w.photo(600_003, fusion.Routine)
		w.f[0].broken.Store(bad, int64(0))
		w.f[0].broken.Store(half, int64(300_000))
		if in := w.bring(0, 1); in.Contents != 1 || len(w.r[1].texts(t)) != 3 {
			t.Errorf("%+v, %d messages of 3", in, len(w.r[1].texts(t)))
		}
		if _, here := w.f[1].Has(good); !here {
			t.Error("the photo that can be read is not there")
		}
		w.f[0].broken.Clear()
		if in := w.bring(0, 1); in.Contents != 2 {
			t.Errorf("once they can be read: %+v", in)
		}
	})
}

func TestAContentOfWhichAllCameBeforeAKillIsKept(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		_, name := w.photo(100_000, fusion.Routine)
		link := w.connect(0)
		time.Sleep(300 * time.Millisecond)
		link.Close("test")
		time.Sleep(time.Second)
		w.end[1]()
		f, err := w.f[0].OpenFile(name)
		if err != nil {
			t.Fatal(err)
		}
		part := filepath.Join(w.dir[1], "files", "part", name[7:])
		data, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close(), os.WriteFile(part, data, 0o600)); err != nil {
			t.Fatal(err)
		}
		w.start(1)
		w.connect(0)
		time.Sleep(10 * time.Second)
		if _, ok := w.f[1].Has(name); !ok || !w.named(1, name) {
			t.Error("it is not kept")
		}
	})
}

func TestAContentIsLeftToTheNodeThatGetsItUnlessThatStandsStill(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 2)
		w.fetched = func() []fusion.Site { return []fusion.Site{1} }
		w.connect(0)
		_, name := w.photo(50_000, fusion.Routine)
		time.Sleep(50 * time.Second)
		if _, here := w.f[1].Has(name); here {
			t.Error("two nodes fetch one content")
		}
		time.Sleep(20 * time.Second)
		if _, here := w.f[1].Has(name); !here {
			t.Error("nobody fetches it")
		}
	})
}
