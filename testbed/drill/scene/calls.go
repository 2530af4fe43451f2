package scene

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/internet"
)

// Each side beeps at its own pitch, half of the time.
const phonePitch, deskPitch = 0, 3

// callers are a telephone at the province and the desk of the township's duty room.
type callers struct {
	*levels
	phone *harness.Beeper
	desk  *federation.Desk
	ear   harness.Crowd // the desk's

	mu   sync.Mutex
	call wire.CallInfo // the latest that the desk was told of
}

func playCalls(ctx context.Context, d *harness.Drill) error {
	l, err := startLevels(ctx, d, "calls", "")
	if err != nil {
		return err
	}
	c := &callers{levels: l}
	return harness.InTurn(ctx, c.openPhone, c.openDesk, c.callDown, c.callUp, c.checkRecords, c.callWithoutWay)
}

func (c *callers) openPhone(ctx context.Context) error {
	n, unit := c.node(province), fusion.NewNumber(province, 811)
	account, err := harness.AddPhone(ctx, n.Admin(), "省值班电话", unit)
	if err == nil {
		c.phone, err = c.NewBeeper(ctx, n.Server, "telephone", phonePitch, unit, account)
	}
	return err
}

func (c *callers) openDesk(ctx context.Context) error {
	account, err := c.addUser(ctx, township, 131, fusion.Dispatcher)
	if err != nil {
		return err
	}
	c.desk, err = harness.OpenDesk(c.Life, c.node(township).Server, account, harness.DecodeFor(c.ear.Take), sdk.Handler{Call: c.note})
	if err != nil {
		return err
	}
	c.AtEnd(c.desk.Close)
	positions, err := c.desk.Client.Positions(ctx)
	if err == nil {
		_, err = c.desk.Client.TakePosition(ctx, positions[0].Number, "")
	}
	return errors.Join(err, harness.Pause(ctx, 3*time.Second))
}

func (c *callers) note(call wire.CallInfo) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.call = call
}

func (c *callers) awaitState(ctx context.Context, states ...string) (call wire.CallInfo, took time.Duration, err error) {
	took, err = await(ctx, fmt.Sprint("a call that is ", states), func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		call = c.call
		return slices.Contains(states, call.State)
	})
	return call, took, err
}

func (c *callers) dialTownship() error {
	return c.phone.Phone.Command(fmt.Sprint("dial ", fusion.NewNumber(township, 0)))
}

// callDown lets the telephone call the township's duty room by satellite.
func (c *callers) callDown(ctx context.Context) error {
	if err := c.dialTownship(); err != nil {
		return err
	}
	call, took, err := c.awaitState(ctx, "queued", "ringing")
	if err != nil {
		return err
	}
	c.AtMost("ringing_at_township_beyond_links_ms", milliseconds(took-linksDelay), 1000)
	c.Check("who calls the township", "省值班电话", call.FromName, strings.Contains(call.FromName, "省值班电话"))
	if err := errors.Join(c.desk.Client.CallDeed(ctx, call.ID, "answer"), c.join(ctx), c.converse(ctx, "by_satellite", 0.9),
		c.phone.Phone.Command("hangup")); err != nil {
		return err
	}
	_, _, err = c.awaitState(ctx, "ended")
	return err
}

// callUp lets the desk call the telephone. The call moves from the satellite to 4G, and back when that fails.
func (c *callers) callUp(ctx context.Context) error {
	const rings = "Incoming call"
	log, began := c.phone.Phone.Log(), time.Now()
	_, offset := log.Lines(0)
	call, err := c.desk.Client.Place(ctx, sdk.Place{To: c.phone.Unit})
	if err != nil {
		return err
	}
	if _, err := await(ctx, "the telephone to ring", func() bool {
		lines, _ := log.Lines(offset)
		return strings.Contains(lines, rings) || strings.Contains(lines, "answering call")
	}); err != nil {
		return err
	}
	c.AtMost("ringing_at_province_beyond_links_ms", milliseconds(time.Since(began)-linksDelay), 1000)
	if err := errors.Join(c.join(ctx), c.connect(ctx, mobile, county, internet.Name), c.converse(ctx, "by_4g", 0.9)); err != nil {
		return err
	}
	c.Links[mobile].Cut()
	return errors.Join(c.converse(ctx, "while_4g_fails", 0.5), c.converse(ctx, "after_4g_failed", 0.9),
		c.desk.Client.CallDeed(ctx, call.ID, "hang"))
}

func (c *callers) join(ctx context.Context) error {
	call, _, err := c.awaitState(ctx, "answered")
	if err != nil {
		return err
	}
	const monitor = false
	_, err = c.desk.Session.Join(ctx, fusion.CallTalk(call.ID), monitor)
	return errors.Join(err, harness.Pause(ctx, time.Second))
}

// converse lets both sides beep at once, and checks the share that each hears.
func (c *callers) converse(ctx context.Context, name string, least float64) error {
	const beeps = 25
	c.phone.Listen()
	began := time.Now()
	err := harness.SpeakAt(ctx, c.desk, harness.Beeps(deskPitch, beeps, codec.PCMRate))
	atDesk := c.ear.Since(phonePitch, began)
	harness.Sleep(ctx, time.Second)
	atPhone, heardErr := c.phone.HeardOf()
	c.AtLeast("heard_share_"+name, min(1, min(atDesk, atPhone[deskPitch])/milliseconds(beeps*harness.BeepOn)), least)
	return errors.Join(err, heardErr)
}

// checkRecords looks for both calls, with both voices, at both ends.
func (c *callers) checkRecords(ctx context.Context) error {
	for _, at := range []fusion.Site{province, township} {
		var recorded int
		_, err := harness.Eventually(ctx, func() (_ bool, err error) {
			recorded, err = countRecorded(ctx, c.node(at).Admin())
			return recorded == 2, err
		})
		if err != nil {
			return err
		}
		c.Check(fmt.Sprint("calls recorded at site ", at), "2", fmt.Sprint(recorded), recorded == 2)
	}
	return nil
}

func countRecorded(ctx context.Context, admin *peer.API) (n int, err error) {
	log, err1 := peer.List[state.CallRecord](ctx, admin, "/calls/log")
	bursts, err2 := peer.List[state.Burst](ctx, admin, "/bursts")
	if err = errors.Join(err1, err2); err != nil {
		return 0, err
	}
	for _, call := range log {
		var phoneMS, deskMS float64
		for _, b := range bursts {
			if b.Call == call.ID {
				sound, _ := harness.BurstSound(ctx, admin, b.ID, 8000) // empty until it is stored
				ms := harness.InSound(sound)
				phoneMS, deskMS = phoneMS+ms[phonePitch], deskMS+ms[deskPitch]
			}
		}
		if call.Result == "answered" && min(phoneMS, deskMS) > 2000 {
			n++
		}
	}
	return n, nil
}

// callWithoutWay cuts the township off. The telephone's speech waits, and arrives when the link returns.
func (c *callers) callWithoutWay(ctx context.Context) error {
	c.Links[satellite].Cut()
	if err := harness.Pause(ctx, 10*time.Second); err != nil {
		return err
	}
	_, err := c.desk.Client.Place(ctx, sdk.Place{To: fusion.NewNumber(province, 0)})
	c.Check("the desk's call without a way", "no_live_way", fmt.Sprint(err), fusion.ReasonOf(err) == "no_live_way")
	began := time.Now()
	if err := c.phone.Phone.Dial(ctx, fusion.NewNumber(township, 0).String()); err != nil {
		return err
	}
	c.AtMost("told_of_no_way_ms", milliseconds(time.Since(began)), 1000)
	if err := errors.Join(harness.Pause(ctx, 12*time.Second), c.phone.Phone.Command("hangup")); err != nil {
		return err
	}
	c.Links[satellite].Heal()
	return c.Soon(ctx, "the speech that was left reaches the township", time.Minute, func() (bool, error) {
		_, found, err := harness.FindItem(ctx, c.node(township).Admin(), "/messages",
			func(m state.Message) bool { return m.From == c.phone.Unit && len(m.Attachments) == 1 })
		return found, err
	})
}
