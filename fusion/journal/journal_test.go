package journal

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// dirFiles implements Files in one directory.
type dirFiles struct {
	dir   string
	vault sealed.Vault
}

func (s dirFiles) Adopt(path string) (string, int64, error) {
	f, err := s.vault.OpenFile(path)
	if err != nil {
		return "", 0, err
	}
	defer func() { _ = f.Close() }()
	b, err := io.ReadAll(f)
	if err != nil {
		return "", 0, err
	}
	sum := sha256.Sum256(b)
	hash := "sha256:" + hex.EncodeToString(sum[:])
	return hash, int64(len(b)), os.Rename(path, filepath.Join(s.dir, hash))
}

func (s dirFiles) Open(hash string) (File, error) {
	return s.vault.OpenFile(filepath.Join(s.dir, hash))
}

type fixture struct {
	*Recorder
	dir       string
	vault     sealed.Vault
	mu        sync.Mutex
	indexed   []state.Burst
	failIndex bool
}

// keyOf returns the key for a test that runs within TestTheSameWhenSealed.
func keyOf(t *testing.T) []byte {
	if strings.HasPrefix(t.Name(), "TestTheSameWhenSealed/") {
		return bytes.Repeat([]byte{7}, 32)
	}
	return nil
}

func TestTheSameWhenSealed(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"a crash": TestABurstThatACrashInterruptedIsFoundAgain, "power cuts": TestAPowerCutAtAnyStepOfIndexingLosesNothingAndRepeatsNothing,
		"a full disk": TestAFullDiskEndsTheRecordingKeepsWhatWasWrittenAndIsOverWhenThereIsRoom, "export": TestAnExportIsWholeAndItsHashesFit,
		"the floor log": TestTheFloorLogGoesOnAfterATornLineAndAFailedWrite, "one that is damaged": TestABurstThatTheRecordNeverTakesDoesNotHoldUpTheOthers,
	} {
		t.Run(name, test)
	}
}

func openFixture(t *testing.T, dir string) *fixture {
	t.Helper()
	f := &fixture{dir: dir}
	var err error
	if f.vault, err = sealed.OpenVault(dir, keyOf(t), rand.Reader); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "files"), 0o700); err != nil {
		t.Fatal(err)
	}
	f.Recorder, err = Open(Config{Dir: dir, Vault: f.vault, Files: dirFiles{filepath.Join(dir, "files"), f.vault}, Log: slog.New(slog.DiscardHandler), Index: f.index})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) index(_ context.Context, b state.Burst) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failIndex {
		return errors.New("no quorum")
	}
	f.indexed = append(f.indexed, b)
	return nil
}

func (f *fixture) bursts() []state.Burst {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]state.Burst(nil), f.indexed...)
}

// run runs the recorder until n bursts are indexed.
func (f *fixture) run(t *testing.T, n int) []state.Burst {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	done := make(chan error, 1)
	go func() { done <- f.Run(ctx) }()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for len(f.bursts()) < n && ctx.Err() == nil {
		<-tick.C
	}
	cancel()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if len(f.bursts()) < n {
		t.Fatalf("%d of %d bursts indexed", len(f.bursts()), n)
	}
	return f.bursts()
}

func burstInfo(id codec.ID) talk.BurstInfo {
	return talk.BurstInfo{
		Info:   voice.Info{Burst: fusion.ID{1, byte(id)}, Talk: fusion.GroupTalk(10001), Talker: 10101, Name: "张三", Precedence: fusion.Routine},
		Groups: []fusion.Number{10001}, Start: time.Now(), Codec: id.String(),
	}
}

// recordTone records n frames of a tone, without the packets in skip.
func recordTone(t testing.TB, rec talk.Recording, id codec.ID, n int, skip ...int) {
	t.Helper()
	enc, err := codec.NewEncoder(codec.Params{ID: id, Bitrate: 24000})
	if err != nil {
		t.Fatal(err)
	}
	var pcm [codec.FrameSamples]int16
	lost := make(map[int]bool)
	for _, s := range skip {
		lost[s] = true
	}
	for i := range n {
		for j := range pcm {
			pcm[j] = int16(8000 * math.Sin(2*math.Pi*440*float64(i*len(pcm)+j)/codec.PCMRate))
		}
		b, err := enc.Encode(nil, pcm[:])
		if err != nil {
			t.Fatal(err)
		}
		if !lost[i] {
			rec.Packet(&voice.Packet{Codec: id, Seq: uint16(i), Time: uint32(i * id.Clock() / 50), Payload: b, Arrived: time.Now()})
		}
	}
}

func TestABurstIsStoredIndexedAndReplayed(t *testing.T) {
	for _, id := range []codec.ID{codec.Opus, codec.PCMA, codec.PCMU, codec.G722} {
		t.Run(id.String(), func(t *testing.T) {
			f := openFixture(t, t.TempDir())
			rec := f.Begin(burstInfo(id))
			recordTone(t, rec, id, 100, 10, 11, 40)
			rec.End("released", time.Now())
			b := f.run(t, 1)[0]
			if b.Duration < 1980 || b.Duration > 2020 || b.EndCause != "released" || b.Codec != id.String() || b.Talker != 10101 || len(b.Peaks) != 64 || b.Peaks[20] < 40 {
				t.Errorf("%+v", b)
			}
			audio, kind, err := f.Audio(t.Context(), b, false)
			if err != nil || kind != OggType {
				t.Fatal(kind, err)
			}
			defer func() { _ = audio.Close() }()
			if d := ffmpegSeconds(t, audio); d < 1.95 || d > 2.05 {
				t.Errorf("ffmpeg decodes %.3f s of 2", d)
			}
			if left, _ := filepath.Glob(filepath.Join(f.dir, "*", "*.keep")); len(left) > 0 {
				t.Errorf("left behind: %v", left)
			}
		})
	}
}

// ffmpegSeconds returns the length of the audio according to an independent decoder.
func ffmpegSeconds(t *testing.T, r io.Reader) float64 {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	cmd := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", "-", "-f", "s16le", "-ar", "16000", "-ac", "1", "-")
	cmd.Stdin = r
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("ffmpeg (Debian package ffmpeg): %v", err)
	}
	return float64(len(out)) / 2 / 16000
}

func TestABurstThatACrashInterruptedIsFoundAgain(t *testing.T) {
	for _, id := range []codec.ID{codec.Opus, codec.PCMA} {
		dir := t.TempDir()
		f := openFixture(t, dir)
		rec := f.Begin(burstInfo(id))
		recordTone(t, rec, id, 150)
		f.drain(time.Now())
		recordTone(t, rec, id, 10) // still in memory, so a power failure loses it
		live, _ := filepath.Glob(filepath.Join(dir, liveDir, "*"))
		if len(live) != 1 {
			t.Fatal(live)
		}
		file, err := os.OpenFile(live[0], os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := file.WriteString("OggS\x00\x00 torn"); err != nil {
			t.Fatal(err)
		}
		_ = file.Close()
		b := openFixture(t, dir).run(t, 1)[0]
		if b.EndCause != "interrupted" || b.Duration < 2980 || b.Duration > 3020 {
			t.Errorf("%s: %+v", id, b)
		}
	}
}

func TestABurstIsIndexedOnceTheRecordPlaneTakesItAgain(t *testing.T) {
	dir := t.TempDir()
	f := openFixture(t, dir)
	f.failIndex = true
	rec := f.Begin(burstInfo(codec.Opus))
	recordTone(t, rec, codec.Opus, 50)
	rec.End("released", time.Now())
	f.drain(time.Now())
	rest := f.indexSome(t.Context(), f.takeFinished())
	if len(rest) != 1 {
		t.Fatal("indexed in spite of the failure")
	}
	f.failIndex = false
	if rest := f.indexSome(t.Context(), rest); len(rest) != 0 || len(f.bursts()) != 1 {
		t.Fatal("not indexed when it could be")
	}
	if again := openFixture(t, dir); len(again.recovered) != 0 {
		t.Errorf("left to be indexed: %v", again.recovered)
	}
}

func TestIndexingWaitsWhileManyTalkButNotForLongNorInAnEmergency(t *testing.T) {
	f := openFixture(t, t.TempDir())
	begin := func(id byte, emergency bool) talk.Recording {
		info := burstInfo(codec.Opus)
		info.Burst, info.Emergency = fusion.ID{id}, emergency
		return f.Begin(info)
	}
	say := func(id byte, emergency bool) []pendingRecording {
		rec := begin(id, emergency)
		recordTone(t, rec, codec.Opus, 10)
		rec.End("released", time.Now())
		f.drain(time.Now())
		return f.indexDue(t.Context(), f.takeFinished(), time.Now())
	}
	var others []talk.Recording
	for i := range byte(busyBursts) {
		others = append(others, begin(100+i, false))
	}
	if rest := say(1, true); len(rest) != 0 {
		t.Error("an emergency waits")
	}
	old, recent := say(2, false), say(3, false)
	if len(old) != 1 || len(recent) != 1 {
		t.Fatal("a routine burst didn't wait")
	}
	if rest := f.indexDue(t.Context(), old, time.Now().Add(maxWaitForQuiet)); len(rest) != 0 {
		t.Error("it waits beyond the limit")
	}
	others[0].End("released", time.Now())
	f.drain(time.Now())
	if rest := f.indexDue(t.Context(), recent, time.Now()); len(rest) != 0 || len(f.bursts()) != 3 {
		t.Errorf("%d of 3 bursts are indexed when it is quiet", len(f.bursts()))
	}
}

func TestNothingSaidLeavesNothing(t *testing.T) {
	f := openFixture(t, t.TempDir())
	f.Begin(burstInfo(codec.Opus)).End("released", time.Now())
	f.drain(time.Now())
	if s := f.Stats(); s.Active != 0 || s.Failed != 0 {
		t.Errorf("%+v", s)
	}
}

func TestASlowDiskLosesPacketsOfTheRecordingOnly(t *testing.T) {
	f := openFixture(t, t.TempDir())
	var log bytes.Buffer
	f.cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	rec := f.Begin(burstInfo(codec.PCMA))
	for range 3000 {
		rec.Packet(&voice.Packet{Codec: codec.PCMA, Payload: make([]byte, 160)})
	}
	dropped := f.Stats().Dropped
	if dropped == 0 {
		t.Error("no packet was dropped, so the buffer has no limit")
	}
	rec.End("released", time.Now())
	f.drain(time.Now())
	if want := fmt.Sprintf("burst=%s packets=%d", burstInfo(codec.PCMA).Burst, dropped); !strings.Contains(log.String(), want) {
		t.Errorf("the log does not say %q: %s", want, log.String())
	}
}

func TestAPacketIsTakenWithoutAllocating(t *testing.T) {
	f := openFixture(t, t.TempDir())
	rec := f.Begin(burstInfo(codec.Opus)).(*recording)
	p := &voice.Packet{Codec: codec.Opus, Payload: make([]byte, 80), Arrived: time.Now()}
	for range 2 {
		rec.pending = make([]byte, 0, maxPending)
		rec.takePending()
	}
	if n := testing.AllocsPerRun(1000, func() { rec.Packet(p) }); n > 0 {
		t.Errorf("%v allocations a packet", n)
	}
}

func TestAnExportIsWholeAndItsHashesFit(t *testing.T) {
	f := openFixture(t, t.TempDir())
	rec := f.Begin(burstInfo(codec.PCMA))
	recordTone(t, rec, codec.PCMA, 50)
	rec.End("released", time.Now())
	bursts := f.run(t, 1)
	log := NewFloorLog(f.dir, f.vault)
	now := time.Now()
	log.Note(talk.FloorEvent{At: now, Talk: fusion.GroupTalk(10001), Kind: "granted", Unit: 10101})
	log.Note(talk.FloorEvent{At: now, Talk: fusion.GroupTalk(10002), Kind: "granted"})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := log.Run(ctx); err != nil {
		t.Fatal(err)
	}
	bursts = append(bursts, state.Burst{ID: fusion.ID{9}, File: "sha256:none"})
	var out bytes.Buffer
	set := ExportSet{
		From: state.Millis(now.Add(-time.Minute).UnixMilli()), To: state.Millis(now.Add(time.Minute).UnixMilli()), Groups: []fusion.Number{10001},
		Bursts: bursts, Messages: []state.Message{{Text: "收到"}}, Floor: log,
		Conferences: []state.Conference{{Name: "防汛会商"}}, Attendees: []state.Attendee{{Name: "王芳"}}, Minutes: []state.Minute{{Kind: "decide", Text: "转移群众"}}, RollCalls: []state.RollCall{{Order: "全体撤离"}},
	}
	if err := f.Export(t.Context(), &out, set); err != nil {
		t.Fatal(err)
	}
	checkExport(t, out.Bytes())
}

func checkExport(t *testing.T, b []byte) {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		t.Fatal(err)
	}
	content := make(map[string][]byte)
	for _, file := range z.File {
		r, err := file.Open()
		if err != nil {
			t.Fatal(err)
		}
		if content[file.Name], err = io.ReadAll(r); err != nil {
			t.Fatal(err)
		}
	}
	var m manifest
	if err := json.Unmarshal(content["manifest.json"], &m); err != nil {
		t.Fatal(err)
	}
	if len(m.Files) != len(z.File)-1 || len(m.Missing) != 1 {
		t.Errorf("%d files in the manifest, %d in the ZIP, missing %v", len(m.Files), len(z.File), m.Missing)
	}
	for _, file := range m.Files {
		sum := sha256.Sum256(content[file.Name])
		if file.Hash != "sha256:"+hex.EncodeToString(sum[:]) || file.Size != int64(len(content[file.Name])) {
			t.Errorf("%s: hash or size does not fit", file.Name)
		}
	}
	for name, want := range map[string]string{"conferences.json": "防汛会商", "attendance.json": "王芳", "minutes.json": "转移群众", "roll_calls.json": "全体撤离"} {
		if !strings.Contains(string(content[name]), want) {
			t.Errorf("%s doesn't contain %s", name, want)
		}
	}
	if n := strings.Count(string(content["floor.jsonl"]), "\n"); n != 1 {
		t.Errorf("%d floor events, want the one of the group", n)
	}
}

func TestAnAttachmentsNameStaysInItsFolder(t *testing.T) {
	if indexed := safeName("../../etc/passwd\x00"); strings.ContainsAny(indexed, "/\\\x00") {
		t.Error(indexed)
	}
}

// The name of a file that another package adds must stay in its folder too.
func TestSoDoesTheNameOfWhatOthersAdd(t *testing.T) {
	var out bytes.Buffer
	more := ExportFile{Name: "video/door/../../../etc/passwd", At: time.Now(), Write: func(w io.Writer) error { return nil }}
	if err := openFixture(t, t.TempDir()).Export(t.Context(), &out, ExportSet{More: []ExportFile{more}}); err != nil {
		t.Fatal(err)
	}
	z, err := zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range z.File {
		if strings.Count(f.Name, "/") > 1 {
			t.Errorf("%s leaves its folder", f.Name)
		}
	}
}

func FuzzRecording(f *testing.F) {
	var b bytes.Buffer
	w, err := newFramedWriter(&b, metaOf(burstInfo(codec.PCMA)))
	if err != nil {
		f.Fatal(err)
	}
	if err := w.packet(frame{payload: make([]byte, 160)}); err != nil {
		f.Fatal(err)
	}
	f.Add(b.Bytes())
	var o bytes.Buffer
	if _, err := ogg.NewWriter(&o, 1, []string{commentKey + `{"codec":"opus"}`}); err != nil {
		f.Fatal(err)
	}
	f.Add(o.Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := newPacketReader(bytes.NewReader(b))
		if err != nil {
			return
		}
		const limit = 60 * codec.PCMRate
		n := 0
		if err := play(codec.Builtin{}, p, limit, func(pcm []int16) error { n += len(pcm); return nil }); err == nil && n > limit+10*codec.PCMRate+codec.MaxPacketSamples {
			t.Fatalf("%d samples of %d octets", n, len(b))
		}
	})
}
