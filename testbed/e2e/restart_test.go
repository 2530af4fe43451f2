package e2e

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// eventsUpTo reads durable events from a WebSocket until one has the key, and returns their numbers.
func eventsUpTo(t *testing.T, w *peer.Socket, key string) []uint64 {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
	defer cancel()
	var seqs []uint64
	for {
		f, err := w.Until(ctx, func(f peer.Frame) bool { return f.T == "event" })
		if err != nil {
			t.Fatalf("after %d events: %v", len(seqs), err)
		}
		var e struct {
			Seq uint64
			Key string
		}
		if err := json.Unmarshal(f.Raw, &e); err != nil {
			t.Fatal(err)
		}
		seqs = append(seqs, e.Seq)
		if e.Key == key {
			return seqs
		}
	}
}

// sendMessages sends n messages, and returns the ID of the last one.
func sendMessages(t *testing.T, a *peer.API, tag byte, n int) (last fusion.ID) {
	t.Helper()
	for i := range n {
		id := fusion.ID{tag, byte(i), 1}
		if err := a.CallAs(t.Context(), id, http.MethodPost, "/messages", map[string]any{"to": []int{10001}, "text": fmt.Sprint("第", i, "条"), "precedence": "routine"}, nil); err != nil {
			t.Fatal(err)
		}
		last = id
	}
	return last
}

func TestKilledServerContinuesAfterARestart(t *testing.T) {
	t.Parallel()
	b := ownServer(t)
	p := b.person(t, fusion.Dispatcher)
	g := b.group(t, true)
	listener, talker := openConsole(t, b.sdk(t, b.person(t, fusion.Operator))), openConsole(t, b.sdk(t, p))
	listener.join(t, g)
	talker.join(t, g)
	burst := talker.press(t, g)
	talker.say(t, 50)
	if err := talker.session.Release(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitBurst(t, b.admin, burst)

	// A WebSocket that resumes after the restart gets every event exactly once.
	a := b.login(t, p)
	w, err := a.Dial(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	seen := eventsUpTo(t, w, sendMessages(t, a, 1, 20).String())
	sendMessages(t, a, 2, 20) // while nobody reads
	w.Close()
	b.restart(t, func(config string) string { return config })
	if output := b.Log().String(); strings.Contains(output, "password") {
		t.Errorf("a second start showed secrets: %s", output)
	}
	a = b.login(t, p)
	if w, err = a.Dial(t.Context(), int64(seen[len(seen)-1])); err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	seen = append(seen, eventsUpTo(t, w, sendMessages(t, a, 3, 5).String())...)
	var all struct{ Items []struct{ Seq uint64 } }
	if err := a.Call(t.Context(), http.MethodGet, "/events?after=0&limit=1000", nil, &all); err != nil || len(all.Items) < len(seen) {
		t.Fatalf("%d events are on record, %d were received: %v", len(all.Items), len(seen), err)
	}
	for i, n := range seen { // the numbers needn't be consecutive: events that the user may not see have one too
		if n != all.Items[i].Seq {
			t.Fatalf("event %d has the number %d, on record is %d: a gap or a repeat", i+1, n, all.Items[i].Seq)
		}
	}
	messages, err := peer.List[state.Message](t.Context(), a, "/messages?to=10001")
	if err != nil || len(messages) != 45 {
		t.Errorf("%d messages of 45, %v", len(messages), err)
	}
	checkReplay(t, b, burst)
	checkExport(t, b, burst)
	b.Kill()
	if output, code := runCommand(t, "audit", "verify", "-config", b.configPath()); code != 0 {
		t.Errorf("the audit chain after two kills: %s", output)
	}
}

// checkReplay reads a recording as a whole and in part, and checks it with ffprobe and ffmpeg.
func checkReplay(t *testing.T, b *bench, id fusion.ID) {
	t.Helper()
	needs.Programs(t, "ffprobe", "ffmpeg")
	path := "/api/v1/bursts/" + id.String() + "/audio"
	whole, err := b.admin.Raw(t.Context(), http.MethodGet, path, nil, nil)
	if err != nil || !bytes.HasPrefix(whole, []byte("OggS")) {
		t.Fatalf("the recording: %.4q, %v", whole, err)
	}
	part, err := b.admin.Raw(t.Context(), http.MethodGet, path, http.Header{"Range": {"bytes=100-299"}}, nil)
	if err != nil || !bytes.Equal(part, whole[100:300]) {
		t.Errorf("octets 100 to 299: %d octets, %v", len(part), err)
	}
	_, err = b.admin.Raw(t.Context(), http.MethodGet, path, http.Header{"Range": {fmt.Sprintf("bytes=%d-", len(whole)+10)}}, nil)
	wantRangeRefused(t, err)
	probe := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-show_entries", "format=duration:stream=codec_name", "-of", "csv=p=0", "-")
	probe.Stdin = bytes.NewReader(whole)
	out, err := probe.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "opus") {
		t.Errorf("ffprobe (Debian package ffmpeg): %v: %s", err, out)
	}
	decode := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", "-", "-f", "s16le", "-ac", "1", "-ar", "16000", "-")
	decode.Stdin = bytes.NewReader(whole)
	const octetsPerSecond = 16000 * 2
	if pcm, err := decode.Output(); err != nil || len(pcm) < octetsPerSecond*9/10 || len(pcm) > octetsPerSecond*3/2 {
		t.Errorf("ffmpeg decoded %d ms, want about a second: %v", len(pcm)/32, err)
	}
}

func wantRangeRefused(t *testing.T, err error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), "416") {
		t.Errorf("a range past the end: %v, want 416", err)
	}
}

// checkExport checks an exported ZIP against its own manifest.
func checkExport(t *testing.T, b *bench, burst fusion.ID) {
	t.Helper()
	raw, err := b.admin.Raw(t.Context(), http.MethodGet, fmt.Sprintf("/api/v1/export?from=1&to=%d", time.Now().Add(time.Hour).UnixMilli()), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	z, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for _, f := range z.File {
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		if files[f.Name], err = io.ReadAll(r); err != nil {
			t.Fatal(err)
		}
		_ = r.Close()
	}
	var manifest struct {
		Files []struct {
			Path, Name, Hash, SHA256 string
			Size                     int64
		}
	}
	if err := json.Unmarshal(files["manifest.json"], &manifest); err != nil {
		t.Fatalf("manifest.json: %v; the ZIP has %d files", err, len(files))
	}
	audio := false
	for _, f := range manifest.Files {
		name := f.Path + f.Name
		content, present := files[name]
		sum := strings.TrimPrefix(f.Hash+f.SHA256, "sha256:")
		if !present || hashOf(content) != "sha256:"+sum {
			t.Errorf("%q: there %v, hash %s, want %s", name, present, hashOf(content), sum)
		}
		audio = audio || bytes.HasPrefix(content, []byte("OggS"))
	}
	if len(manifest.Files) != len(files)-1 || !audio {
		t.Errorf("the manifest names %d of %d files, audio %v", len(manifest.Files), len(files), audio)
	}
}
