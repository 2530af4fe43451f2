package peer

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

//go:embed linphonerc
var linphoneConfig string

// linphoneVideo makes its camera a moving test pattern, and its screen one that needs no window.
const linphoneVideo = `
[video]
device=Mire: Mire (synthetic moving picture)
displaytype=MSExtDisplay
size=cif
self_view=0
automatically_initiate=1
automatically_accept=1

[video_codec_0]
mime=H264
rate=90000
enabled=%d

[video_codec_1]
mime=VP8
rate=90000
enabled=%d
`

func enabled(on bool) int {
	if on {
		return 1
	}
	return 0
}

// Linphone is a running linphonec, a telephone from another maker than baresip. It is controlled by its
// console, and uses WAV files of 8 kHz for its sound.
type Linphone struct {
	*Process
	dir     string
	console *os.File
}

// StartLinphone starts a telephone with its files in dir, and waits until it has registered. It runs until
// lifetime ends. It uses only the Phone's user, password, server, source, answer mode and video.
func StartLinphone(ctx, lifetime context.Context, dir string, p Phone) (*Linphone, error) {
	config := strings.NewReplacer("USER", p.User, "PASSWORD", p.Password, "SERVER", p.Server).Replace(linphoneConfig)
	args, env := []string{"-c", "linphonerc"}, []string{"HOME=" + dir}
	if p.Video != "" {
		config += fmt.Sprintf(linphoneVideo, enabled(p.Video == "H264"), enabled(p.Video == "VP8"))
		args, env = append(args, "-V"), append(env, "DEBUG=1") // only then it has the test pattern
	}
	if p.AnswerMode == "auto" {
		args = append(args, "-a")
	}
	if err := os.WriteFile(filepath.Join(dir, "linphonerc"), []byte(config), 0o600); err != nil {
		return nil, fmt.Errorf("peer: linphone: %w", err)
	}
	// It doesn't start without this folder.
	if err := os.MkdirAll(filepath.Join(dir, ".local/share/linphone"), 0o700); err != nil {
		return nil, fmt.Errorf("peer: linphone: %w", err)
	}
	input, console, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("peer: linphone: %w", err)
	}
	defer func() { _ = input.Close() }()
	proc, err := StartProcessWith(lifetime, dir, env, input, "linphonec", args...)
	if err != nil {
		return nil, errors.Join(err, console.Close())
	}
	l := &Linphone{proc, dir, console}
	err = errors.Join(l.Command("soundcard use files"), l.Command("play "+p.Source), l.Command("record "+l.Heard()))
	for err == nil && !strings.Contains(l.Log().String(), "LinphoneRegistrationOk") {
		err = l.Do(ctx, "states", "Proxy registration states")
	}
	if err != nil {
		l.Kill()
		return nil, err
	}
	return l, nil
}

// Do sends a command and waits until the telephone prints these words again. During a call, each command must
// wait for the previous one.
func (l *Linphone) Do(ctx context.Context, command, output string) error {
	before := strings.Count(l.Log().String(), output)
	if err := l.Command(command); err != nil {
		return err
	}
	return l.Log().Wait(ctx, func(s string) bool { return strings.Count(s, output) > before })
}

// Command sends a command: "call sip:2000@host", "answer", "pause", "resume", "terminate". A line of digits
// is sent as keys to the other end.
func (l *Linphone) Command(line string) error {
	if _, err := l.console.WriteString(line + "\n"); err != nil {
		return fmt.Errorf("peer: linphone's console: %w", err)
	}
	return nil
}

// Snapshot makes it save the next picture that it decodes, as JPEG.
func (l *Linphone) Snapshot(file string) error { return l.Command("snapshot " + file) }

// Heard returns the recording of what it heard in its last call.
func (l *Linphone) Heard() string { return filepath.Join(l.dir, "heard.wav") }

// Kill ends the telephone and its console.
func (l *Linphone) Kill() {
	l.Process.Kill()
	_ = l.console.Close()
}
