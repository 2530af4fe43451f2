package courier_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/transports/courier"
)

func names(t *testing.T, dir string) (list []string) {
	t.Helper()
	found, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		list = append(list, f.Name())
	}
	return list
}

func TestFilesOfAOneWayDirectoryAppearWholeOrNotAtAll(t *testing.T) {
	from, site2 := newKeys(t), newKeys(t)
	full := false
	now := time.Unix(1.8e9, 0)
	o := courier.Outlet{Dir: t.TempDir(), From: 1, Largest: 250_000, Most: 1 << 20, Now: func() time.Time { return now },
		Begin: func(b *bufio.Writer, to fusion.Site) (*courier.Writer, error) {
			w, err := courier.NewWriter(b, 1, from.sign, fusion.ID{7}, 1_800_000_000_000)
			if err != nil {
				return nil, err
			}
			return w, w.For(to, site2.box.PublicKey().Bytes())
		},
		Room: func(int64) error {
			if full {
				return fusion.E(fusion.Full, "disk_reserve", "")
			}
			return nil
		}}
	if n, err := o.Batch(2).Close(); n != 0 || err != nil || len(names(t, o.Dir)) != 0 {
		t.Errorf("nothing to write: %d files, %v", n, err)
	}
	b := o.Batch(2)
	for i := range 5 {
		if err := b.Add(bytes.Repeat([]byte{byte(i)}, 100_000)); err != nil {
			t.Fatal(err)
		}
		for _, name := range names(t, o.Dir) {
			if strings.HasSuffix(name, courier.Suffix) {
				t.Errorf("%s is there before the end", name)
			}
		}
	}
	if n, err := b.Close(); n != 3 || err != nil {
		t.Fatalf("%d files, %v", n, err)
	}
	octets, since, err := o.Waiting()
	if err != nil || octets < 500_000 || since.IsZero() {
		t.Errorf("%d octets wait since %v, %v", octets, since, err)
	}
	var got [][]byte
	for _, name := range names(t, o.Dir) {
		data, err := os.ReadFile(filepath.Join(o.Dir, name))
		if err != nil {
			t.Fatal(err)
		}
		some, err := read(data, from, site2)
		if !errors.Is(err, io.EOF) {
			t.Errorf("%s: %v", name, err)
		}
		got = append(got, some...)
	}
	if len(got) != 5 {
		t.Errorf("%d bundles", len(got))
	}
	// A batch that fails on a full disk leaves no file behind.
	before := names(t, o.Dir)
	b = o.Batch(2)
	_ = b.Add(make([]byte, 200_000))
	full = true
	err = b.Add(make([]byte, 100_000))
	if fusion.ReasonOf(err) != "disk_reserve" {
		t.Errorf("a full disk: %v", err)
	}
	if err := b.Drop(); err != nil || !slices.Equal(before, names(t, o.Dir)) {
		t.Errorf("left behind: %v, %v", names(t, o.Dir), err)
	}
	// Nor does one that can't begin its file.
	full, o.Begin = false, func(*bufio.Writer, fusion.Site) (*courier.Writer, error) { return nil, io.ErrClosedPipe }
	if err := o.Batch(2).Add([]byte{1}); err == nil || !slices.Equal(before, names(t, o.Dir)) {
		t.Errorf("left behind without a beginning: %v, %v", names(t, o.Dir), err)
	}
}

func TestWhatComesIntoTheDirectoryIsTakenOnceWhole(t *testing.T) {
	dir := t.TempDir()
	verdicts := map[string]courier.Verdict{"a.gtc": courier.Taken, "b.gtc": courier.Cut, "c.gtc": courier.Refused, "d.gtc": courier.Later}
	var taken []string
	in := courier.Inlet{Dir: dir, Keep: true, Patience: time.Hour, Take: func(path string) (courier.Verdict, error) {
		name := filepath.Base(path)
		taken = append(taken, name)
		var err error
		if verdicts[name] != courier.Taken {
			err = errors.New("why")
		}
		return verdicts[name], err
	}}
	put := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"a.gtc", "b.gtc", "c.gtc", "d.gtc", "e.gtc.part", ".f", "Thumbs.db", "._a.gtc"} {
		put(name, "x")
	}
	now := time.Unix(1.8e9, 0)
	look := func(after time.Duration) courier.Seen { now = now.Add(after); return in.Look(now) }
	if s := look(0); s.Taken != 0 || s.Waiting != 4 || taken != nil {
		t.Errorf("taken at first sight: %+v", s)
	}
	if s := look(time.Second); s.Taken != 1 || s.Refused != 1 || s.Waiting != 2 {
		t.Errorf("%+v", s)
	}
	taken = nil
	look(time.Second)
	if !slices.Equal(taken, []string{"d.gtc"}) {
		t.Errorf("tried again: %v", taken)
	}
	put("b.gtc", "xyz") // the rest of the file
	verdicts["b.gtc"], verdicts["d.gtc"] = courier.Taken, courier.Taken
	look(time.Second)
	if s := look(time.Second); s.Taken != 1 {
		t.Errorf("the rest came: %+v", s)
	}
	// A file that stays incomplete is refused after Patience.
	put("c.gtc", "again, and never whole")
	verdicts["c.gtc"] = courier.Cut
	look(0)
	if s := look(time.Second); s.Waiting != 1 {
		t.Errorf("%+v", s)
	}
	if s := look(2 * time.Hour); s.Refused != 1 {
		t.Errorf("an incomplete file wasn't refused after the timeout: %+v", s)
	}
	if got := names(t, filepath.Join(dir, "taken")); !slices.Equal(got, []string{"a.gtc", "b.gtc", "d.gtc"}) {
		t.Errorf("archived: %v", got)
	}
	if err := in.Trim(time.Now().Add(time.Hour)); err != nil || len(names(t, filepath.Join(dir, "taken"))) != 0 {
		t.Errorf("old files stay: %v", err)
	}
}

func TestWhatNobodyAcknowledgesIsWrittenAgainAtDoublingTimes(t *testing.T) {
	turns := courier.Turns{Gather: 30 * time.Second, Again: 30 * time.Minute, Times: 3}
	letter := func(seq uint64, p fusion.Precedence) queue.Letter {
		return queue.Letter{Key: queue.Key{Dest: 2, Kind: op.OpLetter, Author: 1, Seq: seq}, Precedence: p}
	}
	ack := queue.Letter{Key: queue.Key{Dest: 2, Kind: op.AckLetter, Author: 1}, Precedence: fusion.Immediate, Mark: 7}
	begun := time.Unix(1.8e9, 0)
	selectAt := func(after time.Duration, letters ...queue.Letter) (chosen []uint64) {
		turns.Begin(begun.Add(after))
		for _, x := range letters {
			if turns.Letter(x) {
				chosen = append(chosen, x.Seq)
			}
		}
		turns.Written()
		return chosen
	}
	selectAt(0, letter(1, fusion.Routine))
	if got := selectAt(time.Second, letter(1, fusion.Routine), letter(2, fusion.Routine), letter(3, fusion.Flash)); !slices.Equal(got, []uint64{3}) {
		t.Errorf("wrote %v, want only the flash letter", got)
	}
	if got := selectAt(31*time.Second, letter(1, fusion.Routine), letter(2, fusion.Routine), letter(3, fusion.Flash)); !slices.Equal(got, []uint64{2}) {
		t.Errorf("wrote %v after gathering, want the new routine letter", got)
	}
	var times []time.Duration
	for m := time.Duration(1); m < 24*60; m++ {
		if len(selectAt(time.Minute*m, letter(3, fusion.Flash))) > 0 {
			times = append(times, m)
		}
	}
	if !slices.Equal(times, []time.Duration{31, 91, 211}) {
		t.Errorf("repeated after minutes %v", times)
	}
	if len(selectAt(48*time.Hour, ack)) != 1 || len(selectAt(48*time.Hour+time.Second, ack)) != 0 {
		t.Error("an acknowledgement wasn't written exactly once")
	}
	if ack.Mark++; len(selectAt(48*time.Hour+2*time.Second, ack)) != 1 {
		t.Error("an acknowledgement with a new mark wasn't written again")
	}
}
