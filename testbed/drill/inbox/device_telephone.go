package inbox

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
)

const noKeyboard cannot = "a telephone types nothing"

// telephone is the extension of somebody whose phone's page stays closed, so that the site rings it for an order.
type telephone struct {
	*person
	account peer.Account
	handset *telephones.Handset
	ear     *ear
}

func (d *telephone) prepare(p *person) (string, error) {
	d.person = p
	// An order's call list would ring it too, and the handset follows only one call.
	return "alerts: {silent_page: 1s}\nwarnings: {lines: 0}\n", nil
}

func (d *telephone) enrol(ctx context.Context) (err error) {
	admin := d.node.Admin()
	if d.account, err = harness.AddPhone(ctx, admin, d.name, d.unit); err != nil {
		return err
	}
	user := state.User{Name: d.name, Unit: d.unit, Roles: []fusion.Role{fusion.UnitRole}}
	if err := admin.Call(ctx, http.MethodPut, "/users/"+d.name, map[string]any{"user": user}, nil); err != nil {
		return err
	}
	_, err = d.enrolPhone(ctx)
	return errors.Join(err, d.joinGroup(ctx))
}

func (d *telephone) connect(ctx context.Context) (err error) {
	d.ear = &ear{}
	c := telephones.Config{Local: harness.LocalTo(d.node.SIP, 1), User: d.account.User, Password: d.account.Password,
		Hear: d.ear.hear}
	d.handset, err = telephones.Connect(ctx, d.node.SIP, "", c)
	return err
}

func (d *telephone) disconnect(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, d.patience)
	defer cancel()
	_ = d.handset.Hang(ctx)       // there may be no call
	_ = d.handset.Unregister(ctx) // otherwise the site's calls fail, and it tries again
	d.handset.Close()
}

func (d *telephone) shown(context.Context) ([]line, error) { return d.ear.heard(), nil }

// confirm takes the floor, and gives it back. It waits first, since a press at the signal's start doesn't count.
func (d *telephone) confirm(ctx context.Context, _ line) error {
	return errors.Join(harness.Pause(ctx, time.Second), d.handset.Key(ctx, '*'),
		harness.Pause(ctx, time.Second), d.handset.Key(ctx, '#'))
}

func (d *telephone) write(context.Context, string) error { return noKeyboard }

// pressKey dials an emergency number. The site has no trunk and nobody at a position, so the caller hears only the
// greeting, and hangs up.
func (d *telephone) pressKey(ctx context.Context, _ string) error {
	ctx, cancel := context.WithTimeout(ctx, d.patience)
	defer cancel()
	if err := d.handset.Dial(ctx, "119"); err != nil {
		return err
	}
	return d.handset.Hang(ctx)
}

func (d *telephone) sendUnknown(context.Context, string) error { return noKeyboard }

// signalHeard is the text of a line that stands for an order's signal.
const signalHeard = "(the signal)"

// In frames of 20 ms.
const (
	signalFrames = 10 // of its tones make a signal
	wordFrames   = 10 // of other sound are words
	afterSignal  = 60 // are listened to after its last tone
)

// ear recognises the first signal of an order. An exercise's signal ends in words, and a real one in silence.
type ear struct {
	mu    sync.Mutex
	tones int
	since int // frames since the last tone
	words int // the loud ones among them
}

func (e *ear) hear(pcm []int16) {
	loud := slices.Max(pcm) > 300
	isTone := func(hz float64) bool { return harness.PowerShare(pcm, hz, codec.PCMRate) > 0.9 }
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.since >= afterSignal:
	case loud && (isTone(950) || isTone(650)):
		e.tones, e.since, e.words = e.tones+1, 0, 0
	case e.tones < signalFrames:
		e.tones = 0
	case loud:
		e.since, e.words = e.since+1, e.words+1
	default:
		e.since++
	}
}

func (e *ear) heard() []line {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.tones < signalFrames {
		return nil
	}
	return []line{{text: signalHeard, exercise: e.words >= wordFrames}}
}
