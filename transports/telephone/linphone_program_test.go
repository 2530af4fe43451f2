package telephone

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed testdata/linphonerc
var linphoneConfig string

// linphoneProgram is a running linphonec, a telephone from another maker than baresip. It is controlled by its
// console, and uses WAV files of 8 kHz for its sound.
type linphoneProgram struct {
	*peer.Process
	dir     string
	console *os.File
}

// startLinphone starts a telephone with its files in dir, and waits until it has registered. It runs until
// lifetime ends. It uses only the Phone's user, password, server and source.
func startLinphone(ctx, lifetime context.Context, dir string, p peer.Phone) (*linphoneProgram, error) {
	config := strings.NewReplacer("USER", p.User, "PASSWORD", p.Password, "SERVER", p.Server).Replace(linphoneConfig)
	if err := os.WriteFile(filepath.Join(dir, "linphonerc"), []byte(config), 0o600); err != nil {
		return nil, fmt.Errorf("linphone: %w", err)
	}
	// It doesn't start without this folder.
	if err := os.MkdirAll(filepath.Join(dir, ".local/share/linphone"), 0o700); err != nil {
		return nil, fmt.Errorf("linphone: %w", err)
	}
	input, console, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("linphone: %w", err)
	}
	defer func() { _ = input.Close() }()
	proc, err := peer.StartProcessWith(lifetime, dir, []string{"HOME=" + dir}, input, "linphonec", "-c", "linphonerc")
	if err != nil {
		return nil, errors.Join(err, console.Close())
	}
	l := &linphoneProgram{proc, dir, console}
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
func (l *linphoneProgram) Do(ctx context.Context, command, output string) error {
	before := strings.Count(l.Log().String(), output)
	if err := l.Command(command); err != nil {
		return err
	}
	return l.Log().Wait(ctx, func(s string) bool { return strings.Count(s, output) > before })
}

// Command sends a command: "call sip:2000@host", "answer", "pause", "resume", "terminate". A line of digits
// is sent as keys to the other end.
func (l *linphoneProgram) Command(line string) error {
	if _, err := l.console.WriteString(line + "\n"); err != nil {
		return fmt.Errorf("linphone's console: %w", err)
	}
	return nil
}

// Heard returns the recording of what it heard in its last call.
func (l *linphoneProgram) Heard() string { return filepath.Join(l.dir, "heard.wav") }

// Kill ends the telephone and its console.
func (l *linphoneProgram) Kill() {
	l.Process.Kill()
	_ = l.console.Close()
}
