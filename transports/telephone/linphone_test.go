package telephone

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/testbed/check/needs"
	spoken "github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

func linphone(t *testing.T, p peer.Phone) *peer.Linphone {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	l, err := peer.StartLinphone(ctx, context.WithoutCancel(t.Context()), t.TempDir(), p)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		l.Kill()
		if t.Failed() {
			t.Logf("linphone: %s", l.Log().Tail(6000))
		}
	})
	return l
}

// inOwnNetwork runs the test again in a network namespace that has only loopback, and reports whether this is
// that run. Whatever its configuration says, linphone chooses its address by the route to a public one.
func inOwnNetwork(t *testing.T) bool {
	t.Helper()
	needs.Programs(t, "linphonec", "unshare", "ip")
	needs.Namespaces(t)
	const mark = "GUANTONG_TEST_ALONE"
	if os.Getenv(mark) != "" {
		return true
	}
	flags := []string{"--net"}
	if os.Geteuid() != 0 {
		flags = append(flags, "--map-root-user")
	}
	run := func(args ...string) ([]byte, error) {
		cmd := exec.CommandContext(t.Context(), "unshare", append(flags, args...)...)
		cmd.Env = append(os.Environ(), mark+"=1")
		return cmd.CombinedOutput()
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	out, err := run("sh", "-c", `ip link set lo up && exec "$@"`, "sh", self, "-test.run", "^"+t.Name()+"$", "-test.timeout", "2m")
	if err != nil {
		t.Errorf("%v: %s", err, out)
	}
	return false
}

// keysIn returns the keys whose tones are in a recording.
func keysIn(t *testing.T, file string) (keys string) {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	sound, err := spoken.ReadWAV(f)
	if err != nil {
		t.Fatal(err)
	}
	sound = sound.Resample(codec.PCMRate)
	pcm := make([]int16, len(sound.Samples))
	for i, v := range sound.Samples {
		pcm[i] = int16(v * 32000)
	}
	for _, e := range tone.NewDetector().Feed(pcm, nil) {
		if e.Begin {
			keys += string(rune(e.Digit))
		}
	}
	return keys
}

// Each of two telephones plays the tone of its own key, so the recordings show who was heard.
func TestLinphoneTalksInAGroup(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	b := newSwitchboard(t)
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{extension(11001, "1001"), extension(11002, "1002")}, b, b)
	server := s.Addr("udp").String()
	// It plays the tone of key 5.
	l := linphone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: server, Source: synth(t, "8000", "sine", "770", "sine", "mix", "1336")})
	do := func(action func() error, event string) {
		t.Helper()
		before := b.seen(event)
		if err := action(); err != nil {
			t.Fatal(err)
		}
		b.wait(event, func() bool { return b.count(event) > before })
	}
	call := func(command, output string) func() error { return func() error { return l.Do(ctx, command, output) } }
	press := func(key string) func() error { return func() error { return l.Command(key) } }

	// First we call linphone.
	line, err := s.Dial(ctx, switchboard.Target{Unit: 11001, From: "2000"})
	if err != nil {
		t.Fatal(err)
	}
	b.wait("the ringing", b.has("early"))
	do(call("answer", "Media streams established"), "answered")
	line.Hang(switchboard.Normal)
	b.wait("the end", b.has("ended normal"))

	// Then linphone and baresip call the group. baresip plays the tone of key 0.
	other := phone(t, peer.Phone{User: "1002", Password: "pw-1002", Server: server, Source: synth(t, "8000", "sine", "941", "sine", "mix", "1336")})
	do(func() error { return other.Dial(ctx, "2000") }, "seated")
	do(call("call sip:2000@"+server, "Media streams established"), "seated")
	do(call("pause", "is now paused"), "held")
	do(call("resume", "Media streams established"), "resumed")
	do(press("*"), "request")
	b.wait("speech", b.has("pushed 50"))
	do(press("#"), "release")
	do(func() error { return other.Press("*", 200*time.Millisecond) }, "pushed 50")
	do(call("terminate", " ended ("), "ended normal")
	do(func() error { return other.Command("hangup") }, "ended normal")
	if keys := keysIn(t, l.Heard()); !strings.Contains(keys, "0") || strings.Contains(keys, "5") {
		t.Errorf("linphone heard %q", keys)
	}
	if keys := keysIn(t, other.Heard()[0]); !strings.Contains(keys, "5") || strings.Contains(keys, "0") {
		t.Errorf("baresip heard %q", keys)
	}
}
