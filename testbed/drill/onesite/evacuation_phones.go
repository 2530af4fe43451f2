package onesite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// connectTelephones has six baresip telephones call the group.
func (v *evacuation) connectTelephones(ctx context.Context, d *harness.Drill) error {
	var dialling errgroup.Group
	for i, plan := range []struct {
		phase phase  // when it confirms the order
		how   string // by its keys, or by word to the chief
	}{{atOnce, byKey}, {atOnce, byKey}, {atOnce, byKey}, {late, byKey}, {late, byChief}, {never, ""}} {
		p := &evacuee{name: fmt.Sprintf("telephone-%d", i+1), unit: harness.Local(uint16(401 + i)), phase: plan.phase,
			how: plan.how, online: true, ear: &harness.Ear{}}
		account, err := harness.AddPhone(ctx, v.Admin, p.name, p.unit)
		if err := errors.Join(err, harness.AddMember(ctx, v.Admin, v.Command, p.unit)); err != nil {
			return err
		}
		s, err := d.NewPhone(ctx, v.Server, p.name, "brigade", p.unit, account, withOneLine)
		if err != nil {
			return err
		}
		dialling.Go(func() error {
			err := s.Dial(ctx, v.Command)
			if err == nil {
				go followRecording(d.Life, s.Phone, p.ear)
			}
			return err
		})
		switch p.how {
		case byKey:
			p.confirm = func(context.Context) error {
				return errors.Join(s.Phone.Press("*", 120*time.Millisecond), s.Phone.Press("#", 120*time.Millisecond))
			}
		case byChief:
			p.confirm = v.confirmViaChief(p.unit)
		}
		v.people = append(v.people, p)
		v.All = append(v.All, &harness.Party{Name: p.name, Ear: p.ear})
	}
	return dialling.Wait()
}

// withOneLine makes a telephone busy for the order's call list, since baresip sends its keys to a call that rings.
func withOneLine(p *peer.Phone) { p.SingleCall = true }

// followRecording reads a telephone's recording while it is being written, and passes the sound to an ear.
func followRecording(ctx context.Context, phone *peer.Baresip, e *harness.Ear) {
	files := phone.Heard()
	if len(files) == 0 {
		return // the ear then hears nothing, which fails a check
	}
	f, err := os.Open(files[len(files)-1])
	if err != nil {
		return
	}
	defer func() { _ = f.Close() }()
	const frame = 160 // samples in 20 ms
	raw, have := make([]byte, 2*frame), 0
	if _, err := f.Seek(44, io.SeekStart); err != nil { // skip the WAV header
		return
	}
	for harness.Pause(ctx, harness.ListenFrame/2) == nil {
		for {
			n, err := f.Read(raw[have:])
			have += n
			if have < len(raw) || err != nil {
				break // wait for the rest of the frame
			}
			have = 0
			e.Take(harness.Samples(raw), 8000)
		}
	}
}
