package sipvideo

import (
	"context"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// desk is a dispatcher's console, played by the Go client, with one slot for video.
type desk struct {
	api     *peer.API
	session *sdk.Session

	mu       sync.Mutex
	joiner   *frame.Joiner // nil while it watches nothing
	film     []byte        // the whole pictures since the first key frame
	pictures int
	firstAt  time.Time // when that key frame was complete
}

func (r *run) openDesk(ctx context.Context, at *site.Node, unit fusion.Number) (*desk, error) {
	account, err := harness.AddUser(ctx, at.Server, at.Admin(), "desk", unit, fusion.Dispatcher)
	if err != nil {
		return nil, err
	}
	client, err := harness.LogInByClient(ctx, at.Server, account)
	if err != nil {
		return nil, err
	}
	d := &desk{}
	if d.api, _, err = at.API().Login(ctx, account.User, account.Password); err != nil {
		return nil, err
	}
	const onlyNewEvents = -1
	if d.session, err = client.Open(r.Life, onlyNewEvents, sdk.Handler{}); err != nil {
		return nil, err
	}
	r.CloseAtEnd(d.session)
	conn, err := media.DialVideo(ctx, media.VideoConfig{Screens: 1, Receive: d.receive}, d.session.OfferVideo)
	if err == nil {
		r.CloseAtEnd(conn)
	}
	return d, err
}

func (d *desk) receive(_ int, p *video.Packet) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.joiner == nil {
		return
	}
	picture, whole := d.joiner.Push(p)
	if !whole || (d.pictures == 0 && !picture.Key) {
		return
	}
	if d.pictures == 0 {
		d.firstAt = time.Now()
	}
	d.film, d.pictures = append(d.film, picture.Data...), d.pictures+1
}

// watch writes two seconds' worth of a source's pictures to a file, and returns when the first one came.
func (d *desk) watch(ctx context.Context, source fusion.ID, file string) (firstAt time.Time, pictures int, err error) {
	d.mu.Lock()
	d.joiner, d.film, d.pictures = frame.NewJoiner(video.H264), nil, 0
	d.mu.Unlock()
	if err := d.session.Watch(ctx, 0, source, video.MaxLayers-1); err != nil {
		return firstAt, 0, err
	}
	if err := await(ctx, "pictures at a console", func() (bool, error) {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.pictures < 2*frameRate {
			return false, nil
		}
		d.joiner, firstAt, pictures = nil, d.firstAt, d.pictures
		return true, os.WriteFile(file, d.film, 0o600)
	}); err != nil {
		return firstAt, 0, err
	}
	return firstAt, pictures, d.session.Unwatch(ctx, 0)
}

// findSource waits until the desk's site lists a source.
func (d *desk) findSource(ctx context.Context, match func(wire.VideoSource) bool) (id fusion.ID, err error) {
	err = await(ctx, "a source to be listed", func() (bool, error) {
		list, err := peer.List[wire.VideoSource](ctx, d.api, "/video/sources")
		i := slices.IndexFunc(list, func(s wire.VideoSource) bool { return s.Online && match(s) })
		if i >= 0 {
			id = list[i].ID
		}
		return i >= 0, err
	})
	return id, err
}

// awaitCall waits until the only call is in a group, with its video in a state.
func (d *desk) awaitCall(ctx context.Context, videoState string) (call wire.CallInfo, err error) {
	err = await(ctx, "a call whose video is "+videoState, func() (bool, error) {
		list, err := peer.List[wire.CallInfo](ctx, d.api, "/calls")
		if len(list) != 1 {
			return false, err
		}
		call = list[0]
		return call.State == "in_group" && call.Video != nil && call.Video.State == videoState, nil
	})
	return call, err
}

func (d *desk) act(ctx context.Context, call wire.CallInfo, action string, body any) error {
	return d.api.Call(ctx, http.MethodPost, "/calls/"+call.ID.String()+"/"+action, body, nil)
}
