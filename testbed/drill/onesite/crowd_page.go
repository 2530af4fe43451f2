package onesite

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// realPage enrols a page in Chromium in the first team, where it hears a phone and is heard by it.
func (r *crowdRun) realPage(ctx context.Context) error {
	const pagePitch, matePitch = 1, 2
	team := r.teams[0]
	if len(team.phones) == 0 {
		return errors.New("the first team has no phone")
	}
	beeps, err := load.OpusFrames(beepSound(matePitch))
	if err != nil {
		return err
	}
	m, err := newSmartphone(r.drill, pagePitch, r.server)
	if err != nil {
		return err
	}
	defer os.RemoveAll(filepath.Join(r.drill.Dir, m.name)) // the next server needs a new browser profile
	defer m.page.Close()
	if err := m.enrol(ctx, "https://"+r.server.HTTP+"/m#"+team.code); err != nil {
		return err
	}
	mate := team.phones[0]
	r.resetCounters()
	accessMS, err := m.talk(ctx)
	if err := errors.Join(err, harness.Pause(ctx, aftermath)); err != nil {
		return err
	}
	r.drill.Figure(r.named("page_access_ms"), accessMS)
	r.drill.AtLeast(r.named("page_spoke_ms"), float64(mate.HeardMS.Load()), 2000)
	since := peer.Monotonic()
	if _, err := mate.Talk(team.group, beeps); err != nil {
		return err
	}
	harness.Sleep(ctx, aftermath)
	heard, err := m.hears(ctx, matePitch, since)
	if err == nil {
		r.drill.AtLeast(r.named("page_heard_beeps"), float64(heard), minBeeps)
	}
	return err
}
