package sipvideo

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// theirPicture holds once Chromium has decoded the telephone's picture, which has another width than the drones'.
const theirPicture = `[...document.querySelectorAll('video')].some(v => v.videoWidth === 352)`

// useConsole has a dispatcher make a video call in Chromium, send a drone, and put the far end on the wall.
func (r *run) useConsole(ctx context.Context) error {
	t, err := r.startTelephone(ctx, baresip, "H264")
	if err != nil {
		return err
	}
	unit := harness.Local(202)
	account, err := harness.AddUser(ctx, r.county.Server, r.county.Admin(), "duty", unit, fusion.Dispatcher)
	if err != nil {
		return err
	}
	console, err := r.NewConsole(ctx, r.county.Server, "console", "dispatcher", unit, account)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	page := console.Page
	defer r.Screenshot("wall", page)
	if err := harness.InTurnWith(ctx, page, harness.Click("nav-calls"), harness.TypeInto("dial-input", t.unit.String()),
		harness.Click("dial-video"), harness.Click("dial-submit"), harness.AttributeIs("call-video", "data-state", "on")); err != nil {
		return err
	}
	call, err := harness.AwaitItem(ctx, r.desk.api, "/calls", func(c wire.CallInfo) bool { return c.To == t.unit })
	if err != nil {
		return err
	}
	if err := harness.InTurnWith(ctx, page, r.SaveScreenshot("calls"), harness.Click("call-"+call.ID.String()+"-video"),
		harness.Holds(theirPicture), harness.Click("call-show-"+r.red.id.String()),
		harness.AttributeIs("call-video", "data-sending", "moving")); err != nil {
		return err
	}
	if err := errors.Join(t.sees(ctx, red), harness.InTurnWith(ctx, page, r.SaveScreenshot("video-call"),
		harness.Click("call-to-wall"), harness.Appears("source-find"), harness.Holds(theirPicture))); err != nil {
		return err
	}
	r.Say("a dispatcher has made a video call in Chromium, with pictures at both ends")
	return nil
}
