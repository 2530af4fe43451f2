package peer

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// Phone configures a Baresip or a Linphone.
type Phone struct {
	User, Password string
	Server         string   // host:port of the registrar
	Transport      string   // "udp" (default), "tcp" or "tls"
	SRTP           bool     // SDES, mandatory
	Codecs         []string // baresip's names: "opus/48000/2", "G722/8000/1", "PCMA", "PCMU"; default PCMA
	// WAV file that it repeats, at the codec's rate (8, 16 or 48 kHz); empty: no sound.
	Source     string
	AnswerMode string // "auto" or "manual" (default)
	Expires    int    // in seconds; default 3600

	Listen     netip.AddrPort // its SIP address, which takes the next port too; default 127.0.0.1 and any port
	Trunk      bool           // it doesn't register
	SingleCall bool           // it refuses a second call
	Pauses     bool           // Play can stop its packets

	Video  string // its only video codec: "H264" or "VP8"; empty: it has no video
	Camera string // for baresip: the video file that it sends
}

// Baresip is a running baresip, controlled by its console. It records what it hears in WAV files.
type Baresip struct {
	*Process
	dir     string
	mu      sync.Mutex
	console net.Conn
}

// ErrNoBaresip names the missing packages.
var ErrNoBaresip = errors.New("peer: baresip is missing: install the Debian packages baresip-core and baresip")

// StartBaresip starts a telephone with its files in dir, and waits until it has registered or ctx ends. The
// telephone runs until the context life ends.
func StartBaresip(ctx, life context.Context, dir string, p Phone) (*Baresip, error) {
	if _, err := exec.LookPath("baresip"); err != nil {
		return nil, ErrNoBaresip
	}
	ports, err := FreePorts(1)
	if err != nil {
		return nil, err
	}
	if err := writeBaresip(dir, p, ports[0]); err != nil {
		return nil, err
	}
	proc, err := StartProcess(life, dir, []string{"HOME=" + dir}, "baresip", "-f", dir)
	if err != nil {
		return nil, err
	}
	b := &Baresip{Process: proc, dir: dir}
	addr := fmt.Sprintf("127.0.0.1:%d", ports[0])
	err = await(ctx, "baresip's console", func() bool {
		b.console, err = net.Dial("tcp", addr)
		return err == nil
	})
	if err == nil {
		go b.drain()
		ready := "200 OK"
		if p.Trunk {
			ready = "baresip is ready"
		}
		err = b.Log().Wait(ctx, func(s string) bool { return strings.Contains(s, ready) })
	}
	if err != nil {
		proc.Kill()
		return nil, err
	}
	return b, nil
}

func writeBaresip(dir string, p Phone, consolePort int) error {
	modules := []string{"g711", "g722", "opus", "sndfile", "cons", "srtp"}
	if p.Source != "" { // without an audio source it sends no packets at all
		modules = append(modules, "aufile")
	}
	if p.Pauses {
		modules = append(modules, "aubridge")
	}
	var b strings.Builder
	if p.Video != "" {
		modules = append(modules, map[string]string{"H264": "avcodec", "VP8": "vp8"}[p.Video], "avformat", "fakevideo", "snapshot")
		fmt.Fprintf(&b, "video_source avformat,%s\nvideo_display fakevideo,nowhere\n", p.Camera)
		b.WriteString("video_size 352x288\nvideo_fps 15\nvideo_bitrate 300000\n")
	}
	fmt.Fprintf(&b, "module_path /usr/lib/baresip/modules\n")
	for _, m := range modules {
		fmt.Fprintf(&b, "module %s.so\n", m)
	}
	b.WriteString("module_tmp account.so\nmodule_app menu.so\n")
	listen := cmp.Or(p.Listen, netip.MustParseAddrPort("127.0.0.1:0"))
	fmt.Fprintf(&b, "cons_listen 127.0.0.1:%d\nsip_listen %s\nnet_interface %s\nsnd_path %s\n", consolePort, listen,
		listen.Addr(), dir)
	if p.Pauses { // the module becomes its player too
		b.WriteString("audio_player aubridge,nowhere\n")
	}
	if p.SingleCall {
		b.WriteString("call_max_calls 1\n")
	}
	b.WriteString("poll_method epoll\nrtp_tos 184\nrtcp_mux no\njitter_buffer_delay 1-5\nmenu_bell no\n")
	if p.Source != "" {
		fmt.Fprintf(&b, "audio_source aufile,%s\n", p.Source)
	}
	for name, text := range map[string]string{"config": b.String(), "accounts": account(p), "contacts": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return fmt.Errorf("peer: baresip: %w", err)
		}
	}
	return nil
}

func account(p Phone) string {
	codecs := cmp.Or(strings.Join(p.Codecs, ","), "PCMA")
	expires := cmp.Or(p.Expires, 3600)
	if p.Trunk {
		expires = 0
	}
	s := fmt.Sprintf("<sip:%s@%s;transport=%s>;auth_pass=%s;answermode=%s;audio_codecs=%s;regint=%d;ptime=20",
		p.User, p.Server, cmp.Or(p.Transport, "udp"), p.Password, cmp.Or(p.AnswerMode, "manual"), codecs, expires)
	if p.Video != "" {
		s += ";video_codecs=" + p.Video
	}
	if p.SRTP {
		s += ";mediaenc=srtp-mand"
	}
	return s + "\n"
}

// drain copies the console's output to the log, so that the console never blocks.
func (b *Baresip) drain() {
	r := bufio.NewReader(b.console)
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			return
		}
		_, _ = b.Log().Write([]byte("[console] " + line))
	}
}

func (b *Baresip) write(s string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := b.console.Write([]byte(s)); err != nil {
		return fmt.Errorf("peer: baresip's console: %w", err)
	}
	return nil
}

// Command sends a long command: "dial 1000", "hangup", "accept", "hold", "resume", "transfer 1002", "mute".
func (b *Baresip) Command(s string) error { return b.write("/" + s + "\n") }

// Press presses keys (0-9, *, #) during the call, each for this time.
func (b *Baresip) Press(keys string, hold time.Duration) error {
	for _, k := range keys {
		if err := b.write(string(k)); err != nil {
			return err
		}
		time.Sleep(hold)
		const releaseKey = "\x04"
		if err := b.write(releaseKey); err != nil {
			return err
		}
	}
	return nil
}

// Play makes a WAV file the microphone's sound. Without a file, a Phone with Pauses sends no packets of sound.
func (b *Baresip) Play(file string) error {
	if file == "" {
		return b.Command("ausrc aubridge,unconnected")
	}
	return b.Command("ausrc aufile," + file)
}

// Dial calls a number and waits until the call is established.
func (b *Baresip) Dial(ctx context.Context, number string) error {
	before := strings.Count(b.Log().String(), "Call established")
	if err := b.Command("dial " + number); err != nil {
		return err
	}
	return b.Log().Wait(ctx, func(s string) bool { return strings.Count(s, "Call established") > before })
}

// Snapshot makes it save the next picture that it decodes, as PNG.
func (b *Baresip) Snapshot(file string) error { return b.Command("snapshot_recv " + file) }

// Heard returns the recordings of what it heard, oldest first.
func (b *Baresip) Heard() []string {
	files, _ := filepath.Glob(filepath.Join(b.dir, "dump-*-dec.wav"))
	return files
}
