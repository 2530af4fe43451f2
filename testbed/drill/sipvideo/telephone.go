package sipvideo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The programs.
const (
	baresip  = "baresip"
	linphone = "linphone"
)

// program is what the drill uses of both.
type program interface {
	Command(line string) error
	Snapshot(file string) error
	Log() *peer.Log
	Kill()
}

// telephone is a registered video telephone that answers by itself.
type telephone struct {
	program
	name      string
	unit      fusion.Number
	dir       string
	dial      string // the command that calls the group
	snapshots int
}

// startTelephone starts a program with one video codec, as a member of the group.
func (r *run) startTelephone(ctx context.Context, name, codec string) (*telephone, error) {
	r.phones++
	t := &telephone{name: name, unit: harness.Local(870 + r.phones), dir: filepath.Join(r.Dir, fmt.Sprint(name, "-", r.phones))}
	account, err := harness.AddPhone(ctx, r.county.Admin(), fmt.Sprint("市应急局会场", r.phones), t.unit)
	if err != nil {
		return nil, err
	}
	p := peer.Phone{User: account.User, Password: account.Password, Server: r.registrar.SIP, AnswerMode: "auto", Video: codec,
		Source: filepath.Join(t.dir, "speech.wav"), Camera: filepath.Join(t.dir, "camera.mp4")}
	if err := errors.Join(harness.AddMember(ctx, r.county.Admin(), r.group, t.unit), writeMedia(ctx, t.dir, p)); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if name == baresip {
		t.dial = fmt.Sprint("dial ", r.group)
		t.program, err = peer.StartBaresip(ctx, r.Life, t.dir, p)
	} else {
		t.dial = fmt.Sprintf("call sip:%s@%s", r.group, p.Server)
		t.program, err = peer.StartLinphone(ctx, r.Life, t.dir, p)
	}
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	r.AtEnd(t.Kill, func() { // only a help for debugging
		_ = os.WriteFile(filepath.Join(t.dir, "output.log"), []byte(t.Log().String()), 0o600)
	})
	return t, nil
}

// writeMedia writes a telephone's sound and picture. Both must outlast each call: at their end baresip hangs up,
// or stalls.
func writeMedia(ctx context.Context, dir string, p peer.Phone) error {
	says, err := speech.Load("brigade")
	if err = errors.Join(err, os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	const rate, repetitions = 8000, 40
	return errors.Join(speech.SaveWAV(p.Source, says.Resample(rate).Loop(1, repetitions)),
		exec.CommandContext(ctx, "ffmpeg", "-v", "error", "-nostdin", "-f", "lavfi", "-i", green.pattern("352x288"), "-t", "90",
			"-pix_fmt", "yuv420p", "-c:v", "libx264", "-preset", "ultrafast", p.Camera).Run())
}

// sees waits until the telephone has decoded a picture of a colour.
func (t *telephone) sees(ctx context.Context, want colour) error {
	var files []string
	var askedAt time.Time
	return await(ctx, fmt.Sprintf("a %s picture at %s", want, t.name), func() (bool, error) {
		for _, file := range files[max(0, len(files)-8):] {
			if colourOf(file) == want {
				return true, nil
			}
		}
		if time.Since(askedAt) < 150*time.Millisecond { // linphone reads one command at a time
			return false, nil
		}
		t.snapshots++
		ending := map[string]string{baresip: "png", linphone: "jpg"}[t.name]
		files, askedAt = append(files, filepath.Join(t.dir, fmt.Sprint("seen-", t.snapshots, ".", ending))), time.Now()
		return false, t.Snapshot(files[len(files)-1])
	})
}
