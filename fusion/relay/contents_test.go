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
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// disk is a real file store with the relay's interface.
type disk struct {
	*files.Store
	low    *atomic.Bool // the remaining space is reserved for the site itself
	broken *sync.Map    // maps a content's name to the offset from which it can't be read
}

var errDisk = errors.New("input/output error")

func (d disk) Open(ctx context.Context, name string) (io.ReadSeekCloser, error) {
	f, err := d.Store.Open(ctx, name)
	if from, yes := d.broken.Load(name); yes && err == nil {
		return faultyFile{f, from.(int64)}, nil
	}
	return f, err
}

// faultyFile is a file that can't be read from an offset on.
type faultyFile struct {
	io.ReadSeekCloser
	from int64
}

func (b faultyFile) Read(p []byte) (int, error) {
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

// siteRow is a line of sites, each of which forwards for its neighbours. Site n has the index n-1.
type siteRow struct {
	t       *testing.T
	records []*record
	relays  []*relay.Relay
	disks   []disk
	dirs    []string
	stop    []func()

	fetched func() []fusion.Site // fetched by other nodes of the last site

	low, full atomic.Bool // the disk of the last site

	texts relay.Texts // one coder for all, because it takes a moment to make
}

func startRow(t *testing.T, n int) *siteRow {
	row := &siteRow{t: t, records: make([]*record, n), relays: make([]*relay.Relay, n), disks: make([]disk, n), dirs: make([]string, n), stop: make([]func(), n)}
	for i := range n {
		self := fusion.Site(i + 1)
		r := &record{site: self, mem: memstate.Memory(), machine: rulebook.Current, changed: make(chan struct{})}
		row.records[i], row.dirs[i] = r, t.TempDir()
		r.do(t, command.SiteSet, state.Site{Number: self, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(self)})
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
	row.records[0].do(t, command.GroupSet, state.Group{Number: 10100, Name: "指挥", Kind: state.TalkGroup})
	row.records[0].do(t, command.GroupShare, state.GroupSharing{Group: 10100, Sites: []fusion.Site{fusion.Site(n)}})
	for i := range n {
		row.start(i)
	}
	t.Cleanup(func() {
		for _, stop := range row.stop {
			stop()
		}
	})
	return row
}

// start starts a site's relay with its existing disk and record.
func (row *siteRow) start(i int) {
	ctx, stop := context.WithCancel(context.WithoutCancel(row.t.Context()))
	low, full := new(atomic.Bool), new(atomic.Bool)
	if i == len(row.relays)-1 {
		low, full = &row.low, &row.full
	}
	store, err := files.Open(files.Config{Dir: filepath.Join(row.dirs[i], "files"), Now: time.Now, Rand: rand.Reader, Room: func(int64) error {
		if full.Load() {
			return errFull
		}
		return nil
	}})
	if err != nil {
		row.t.Fatal(err)
	}
	self := fusion.Site(i + 1)
	row.disks[i] = disk{store, low, new(sync.Map)}
	d := relay.New(relay.Config{Self: self, Key: siteKey(self), Box: boxKey(row.t, self), Texts: &row.texts, Record: row.records[i], Files: row.disks[i], Fetched: func() []fusion.Site {
		if row.fetched == nil || i < len(row.relays)-1 {
			return nil
		}
		return row.fetched()
	}})
	row.relays[i] = d
	var running sync.WaitGroup
	running.Go(func() { _ = d.Run(ctx, func(context.Context) {}) })
	row.stop[i] = sync.OnceFunc(func() { stop(); running.Wait() })
	synctest.Wait()
}

// slowPipe is a pipe with a limited rate. It counts what it carries.
type slowPipe struct {
	*pipe
	mu       sync.Mutex
	octets   int
	slowdown time.Duration // how many times slower than 1 Mbit/s
}

func (s *slowPipe) Profile() bearer.Profile {
	return bearer.Profile{Name: "slow", Rate: 1_000_000, Frame: 1000, Lowest: fusion.Routine}
}

func (s *slowPipe) Send(p fusion.Precedence, f []byte) error {
	time.Sleep(time.Duration(len(f)) * 8 * time.Microsecond * max(s.slowdown, 1))
	s.mu.Lock()
	s.octets += len(f)
	s.mu.Unlock()
	return s.pipe.Send(p, f)
}

func (s *slowPipe) carried() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.octets
}

// connect links a site and the next one, and returns the first one's end.
func (row *siteRow) connect(i int) *slowPipe { return row.connectAt(i, 1) }

// connectAt is connect with a link that is slower in the first one's direction.
func (row *siteRow) connectAt(i int, slowdown time.Duration) *slowPipe {
	a, b := newPipe(fusion.Site(i+1), fusion.Site(i+2))
	x := &slowPipe{pipe: a, slowdown: slowdown}
	row.relays[i].Up(x)
	row.relays[i+1].Up(&slowPipe{pipe: b})
	return x
}

// sendPhoto stores a file at site 1 and sends it.
func (row *siteRow) sendPhoto(octets int, p fusion.Precedence) (id fusion.ID, name string) {
	return row.sendPhotoFrom(0, 10100, octets, p)
}

// sendPhotoFrom is photo for any site and group.
func (row *siteRow) sendPhotoFrom(i int, group fusion.Number, octets int, p fusion.Precedence) (id fusion.ID, name string) {
	data := make([]byte, octets)
	r := mathrand.NewChaCha8([32]byte{byte(octets)})
	_, _ = r.Read(data)
	name, err := row.disks[i].Put(data)
	if err != nil {
		row.t.Fatal(err)
	}
	if sum := sha256.Sum256(data); name != "sha256:"+hex.EncodeToString(sum[:]) {
		row.t.Fatal(name)
	}
	a := state.Attachment{Hash: name, Name: "照片.jpg", Type: "image/jpeg", Size: int64(octets)}
	row.records[i].do(row.t, command.FileStored, a)
	from := fusion.NewNumber(fusion.Site(i+1), 1)
	id = row.records[i].do(row.t, command.MessagePost, state.Message{From: from, To: []fusion.Number{group}, Attachments: []state.Attachment{a}, Precedence: p})
	return id, name
}

// content returns what a site's record says about a content.
func (row *siteRow) content(i int, name string) (x state.Content, awaited bool) {
	err := row.records[i].View(func(v *state.View) (err error) {
		x, awaited, err = v.Content(name)
		return err
	})
	if err != nil {
		row.t.Fatal(err)
	}
	return x, awaited
}

// referenced reports whether a site's record refers to a content as a file that it has.
func (row *siteRow) referenced(i int, name string) (yes bool) {
	err := row.records[i].View(func(v *state.View) (err error) {
		yes, err = v.FileReferenced(name)
		return err
	})
	if err != nil {
		row.t.Fatal(err)
	}
	return yes
}

func TestAnAttachmentGoesOnWhereItBrokeAndFlashPassesIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const size = 2_000_000 // 16 s
		row := startRow(t, 2)
		link := row.connect(0)
		id, name := row.sendPhoto(size, fusion.Priority)
		time.Sleep(8 * time.Second)
		if got := row.records[1].texts(t); len(got) != 1 {
			t.Fatalf("the message waits for its photo: %v", got)
		}
		x, awaited := row.content(1, name)
		if !awaited || x.Have == 0 || x.Have >= size || len(x.Of) != 1 || x.Of[0] != id || row.referenced(1, name) {
			t.Fatalf("half-way: %+v, %v", x, awaited)
		}
		flash := row.records[0].do(t, command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤离", Precedence: fusion.Flash})
		time.Sleep(200 * time.Millisecond)
		if got := row.records[1].texts(t); got[flash] == "" {
			t.Error("flash waits for a photo")
		}

		// The link breaks half-way, and the download resumes on a new one.
		link.Close("test")
		time.Sleep(time.Minute)
		row.stop[1]() // the receiver is restarted
		row.start(1)
		again := row.connect(0)
		time.Sleep(30 * time.Second)
		if _, ok := row.disks[1].Has(name); !ok || !row.referenced(1, name) {
			t.Fatal("the photo did not arrive")
		}
		if x, awaited := row.content(1, name); awaited {
			t.Errorf("the photo arrived, but the record still awaits it: %+v", x)
		}
		if sum := link.carried() + again.carried(); sum > size*11/10 {
			t.Errorf("%d octets were sent for %d: the download started over", sum, size)
		}
	})
}

func TestAnAttachmentPassesThroughAThirdSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 3)
		row.connect(0)
		row.connect(1)
		_, name := row.sendPhoto(300_000, fusion.Routine)
		time.Sleep(time.Minute)
		if _, ok := row.disks[2].Has(name); !ok || !row.referenced(2, name) {
			t.Error("the photo did not arrive")
		}
		if row.referenced(1, name) {
			t.Error("the forwarding site's record refers to the photo")
		}
	})
}

func TestAContentThatItsSiteHasNoMoreIsSaidSo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 3)
		row.connect(0)
		_, name := row.sendPhoto(300_000, fusion.Routine)
		time.Sleep(10 * time.Second)
		row.records[0].do(t, command.Expire, state.ExpireChange{Now: state.Millis(time.Now().Add(1000 * time.Hour).UnixMilli()), Messages: state.Millis(time.Now().Add(time.Hour).UnixMilli()), Limit: 1000})
		row.records[0].do(t, command.Expire, state.ExpireChange{Now: state.Millis(time.Now().Add(1000 * time.Hour).UnixMilli()), Limit: 1000})
		if row.referenced(0, name) {
			t.Fatal("the photo is still referenced after its message expired")
		}
		if err := row.disks[0].Remove(name); err != nil {
			t.Fatal(err)
		}
		row.connect(1)
		time.Sleep(time.Minute)
		if x, awaited := row.content(2, name); !awaited || !x.Gone {
			t.Errorf("%+v, %v", x, awaited)
		}
	})
}

func TestAContentThatIsAlteredOnTheWayIsNotTaken(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		_, name := row.sendPhoto(50_000, fusion.Routine)
		const hexStart = len("sha256:")
		path := filepath.Join(row.dirs[0], "files", "content", name[hexStart:hexStart+2], name[hexStart:])
		good, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		bad := bytes.Clone(good)
		bad[20_000] ^= 1
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		row.connect(0)
		time.Sleep(10 * time.Second)
		if _, ok := row.disks[1].Has(name); ok || row.referenced(1, name) {
			t.Fatal("the altered photo was accepted")
		}
		if err := os.WriteFile(path, good, 0o600); err != nil {
			t.Fatal(err)
		}
		time.Sleep(11 * time.Minute)
		if _, ok := row.disks[1].Has(name); !ok {
			t.Error("the repaired photo was not fetched afterwards")
		}
	})
}

func TestALateBurstIsFetchedOnceNobodyCanHaveHeardItLive(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		data := bytes.Repeat([]byte("speech "), 5000)
		name, err := row.disks[0].Put(data)
		if err != nil {
			t.Fatal(err)
		}
		row.connect(0)
		time.Sleep(5 * time.Second)
		b := state.Burst{Groups: []fusion.Number{10100}, Talker: 10001, Name: "张", Start: state.Millis(time.Now().UnixMilli()), Duration: 5000, Heard: 5000, Codec: "opus", File: name,
			Size: int64(len(data)), Precedence: fusion.Routine, EndCause: "released"}
		b.ID = row.records[0].do(t, command.BurstIndex, b)
		time.Sleep(7 * time.Second)
		if _, here := row.disks[1].Has(name); here {
			t.Error("the recording was fetched before the other site could have its own")
		}
		time.Sleep(30 * time.Second)
		var got state.Burst
		var heard []state.Carriage
		err = row.records[1].View(func(v *state.View) (err error) {
			got, err = v.Burst(b.ID)
			return err
		})
		if err != nil || !got.Late || got.OnItsWay() {
			t.Errorf("%+v, %v", got, err)
		}
		err = row.records[0].View(func(v *state.View) (err error) {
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
		row := startRow(t, 2)
		_, name := row.sendPhoto(1_500_000, fusion.Routine)
		export := func(from int) (file [][]byte) {
			t.Helper()
			if err := row.relays[from].Export(t.Context(), fusion.Site(2-from), func(b []byte) error { file = append(file, b); return nil }); err != nil {
				t.Fatal(err)
			}
			return file
		}
		importAt := func(to int, file [][]byte) relay.Imported {
			t.Helper()
			in, err := row.relays[to].Import(t.Context(), fusion.Site(2-to), file)
			if err != nil || len(in.Rejected) > 0 {
				t.Fatalf("%+v, %v", in, err)
			}
			return in
		}
		file := export(0)
		importAt(1, file[:len(file)-2]) // the end of the file is missing
		if _, here := row.disks[1].Has(name); here {
			t.Fatal("the photo is stored although its end is missing")
		}
		if x, awaited := row.content(1, name); !awaited || x.From != 1 {
			t.Fatalf("%+v", x)
		}
		importAt(0, export(1)) // brings the acknowledgement, and the list with the missing photo
		again := export(0)
		if in := importAt(1, again); in.Contents != 1 {
			t.Errorf("%+v", in)
		}
		if _, here := row.disks[1].Has(name); !here || !row.referenced(1, name) {
			t.Error("the photo isn't complete after the second import")
		}
		if in := importAt(1, again); in.Contents != 0 || in.Taken != 0 {
			t.Errorf("imported twice: %+v", in)
		}
		importAt(0, export(1))
		if file := export(0); len(file) > 4 {
			t.Errorf("%d bundles are exported although nothing is missing", len(file))
		}
	})
}

// TestAPhotoThatCannotBeReadKeepsNothingElseFromGoingByHand uses a photo that can't be read at all, and one
// that breaks off in the middle.
func TestAPhotoThatCannotBeReadKeepsNothingElseFromGoingByHand(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		_, bad := row.sendPhoto(600_001, fusion.Routine)
		_, half := row.sendPhoto(600_002, fusion.Routine)
		_, good := row.sendPhoto(600_003, fusion.Routine)
		row.disks[0].broken.Store(bad, int64(0))
		row.disks[0].broken.Store(half, int64(300_000))
		if in := row.carryByHand(0, 1); in.Contents != 1 || len(row.records[1].texts(t)) != 3 {
			t.Errorf("%+v, %d messages of 3", in, len(row.records[1].texts(t)))
		}
		if _, here := row.disks[1].Has(good); !here {
			t.Error("the photo that can be read is not there")
		}
		row.disks[0].broken.Clear()
		if in := row.carryByHand(0, 1); in.Contents != 2 {
			t.Errorf("once they can be read: %+v", in)
		}
	})
}

func TestAContentOfWhichAllCameBeforeAKillIsKept(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		_, name := row.sendPhoto(100_000, fusion.Routine)
		link := row.connect(0)
		time.Sleep(300 * time.Millisecond)
		link.Close("test")
		time.Sleep(time.Second)
		row.stop[1]()
		f, err := row.disks[0].OpenFile(name)
		if err != nil {
			t.Fatal(err)
		}
		// Leave a complete but uncommitted download, as a kill would.
		part := filepath.Join(row.dirs[1], "files", "part", name[len("sha256:"):])
		data, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close(), os.WriteFile(part, data, 0o600)); err != nil {
			t.Fatal(err)
		}
		row.start(1)
		row.connect(0)
		time.Sleep(10 * time.Second)
		if _, ok := row.disks[1].Has(name); !ok || !row.referenced(1, name) {
			t.Error("the complete download isn't committed after the restart")
		}
	})
}

func TestAContentIsLeftToTheNodeThatGetsItUnlessThatStandsStill(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 2)
		row.fetched = func() []fusion.Site { return []fusion.Site{1} }
		row.connect(0)
		_, name := row.sendPhoto(50_000, fusion.Routine)
		time.Sleep(50 * time.Second)
		if _, here := row.disks[1].Has(name); here {
			t.Error("two nodes fetch one content")
		}
		time.Sleep(20 * time.Second)
		if _, here := row.disks[1].Has(name); !here {
			t.Error("this node doesn't take over from the stalled one")
		}
	})
}
