package sipvideo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// videoCall is one call of a telephone, into the shared group.
type videoCall struct {
	*run
	phone    *telephone
	incoming bool
	name     string // for figures and files
	began    time.Time
	call     wire.CallInfo
}

// callTelephones calls each program, and lets it call in.
func (r *run) callTelephones(ctx context.Context) error {
	for _, name := range []string{baresip, linphone} {
		end := r.Part()
		t, err := r.startTelephone(ctx, name, "H264")
		if err != nil {
			return err
		}
		for _, c := range []*videoCall{
			{run: r, phone: t, name: name + "_called"},
			{run: r, phone: t, name: name + "_calling", incoming: true},
		} {
			if err := harness.InTurn(ctx, c.connect, c.watchHere, c.watchBelow, c.showDrones, c.hangUp, c.checkRecording); err != nil {
				return fmt.Errorf("%s: %w", c.name, err)
			}
		}
		end()
	}
	return nil
}

func (c *videoCall) dial(ctx context.Context) error {
	c.began = time.Now()
	if c.incoming {
		return c.phone.Command(c.phone.dial)
	}
	return await(ctx, "the desk's node to learn of the telephone", func() (bool, error) {
		c.began = time.Now()
		err := c.desk.api.Call(ctx, http.MethodPost, "/calls", wire.Placing{To: c.phone.unit, Group: c.group, Video: true}, nil)
		if err != nil && strings.Contains(err.Error(), "not_reachable") {
			return false, nil
		}
		return true, err
	})
}

func (c *videoCall) connect(ctx context.Context) (err error) {
	if err = c.dial(ctx); err != nil {
		return err
	}
	if c.call, err = c.desk.awaitCall(ctx, "on"); err != nil {
		return err
	}
	return c.awaitListed(ctx, c.desk)
}

// awaitListed waits until a desk's node has learnt of the call's source.
func (c *videoCall) awaitListed(ctx context.Context, d *desk) error {
	_, err := d.findSource(ctx, func(s wire.VideoSource) bool { return s.ID == c.call.Video.Source })
	return err
}

// watchHere measures from dialling to the first picture at the county's console.
func (c *videoCall) watchHere(ctx context.Context) error {
	firstAt, err := c.watch(ctx, c.desk, "console")
	if err == nil {
		c.noteFirstPicture("console", firstAt.Sub(c.began))
	}
	return err
}

func (c *videoCall) watchBelow(ctx context.Context) error {
	if err := c.awaitListed(ctx, c.deskBelow); err != nil {
		return err
	}
	asked := time.Now()
	firstAt, err := c.watch(ctx, c.deskBelow, "township")
	if err == nil {
		c.noteFirstPicture("township", firstAt.Sub(asked))
	}
	return err
}

func (c *videoCall) watch(ctx context.Context, d *desk, where string) (firstAt time.Time, err error) {
	file := filepath.Join(c.Dir, c.name+"-"+where+".h264")
	firstAt, got, err := d.watch(ctx, c.call.Video.Source, file)
	if err != nil {
		return firstAt, err
	}
	decoded, err := decodedPictures(ctx, file)
	c.AtLeast(c.name+"_decoded_at_"+where, float64(decoded), float64(got))
	return firstAt, err
}

func (c *videoCall) noteFirstPicture(where string, took time.Duration) {
	c.Figure(c.name+"_first_picture_at_"+where+"_ms", float64(took.Milliseconds()))
	c.firstPicture = max(c.firstPicture, took)
}

// showDrones sends the first drone, and then switches back and forth.
func (c *videoCall) showDrones(ctx context.Context) error {
	took, err := c.show(ctx, c.red)
	if err != nil {
		return err
	}
	c.noteFirstPicture("telephone", took)
	var slowest time.Duration
	for _, d := range []drone{c.blue, c.red, c.blue} {
		if took, err = c.show(ctx, d); err != nil {
			return err
		}
		slowest = max(slowest, took)
	}
	c.Figure(c.name+"_switch_ms", float64(slowest.Milliseconds()))
	c.switched = max(c.switched, slowest)
	return nil
}

// show returns how long it takes until the telephone has decoded a drone's picture.
func (c *videoCall) show(ctx context.Context, d drone) (time.Duration, error) {
	began := time.Now()
	if err := c.desk.act(ctx, c.call, "show", map[string]any{"source": d.id}); err != nil {
		return 0, err
	}
	err := c.phone.sees(ctx, d.colour)
	return time.Since(began), err
}

func (c *videoCall) hangUp(ctx context.Context) error {
	if err := c.desk.act(ctx, c.call, "dismiss", struct{}{}); err != nil {
		return err
	}
	return await(ctx, "the call's source to go", func() (bool, error) {
		list, err := peer.List[wire.VideoSource](ctx, c.desk.api, "/video/sources")
		const drones = 2
		return len(list) == drones, err
	})
}

// checkRecording decodes the call's recording, which nobody had to ask for.
func (c *videoCall) checkRecording(ctx context.Context) error {
	var recorded wire.VideoRecording
	source := c.call.Video.Source.String()
	if err := await(ctx, "the recording", func() (bool, error) {
		list, err := peer.List[wire.VideoRecording](ctx, c.desk.api, "/video/recordings?source="+source)
		if len(list) > 0 {
			recorded = list[0]
		}
		return len(list) > 0 && !recorded.Live, err
	}); err != nil {
		return err
	}
	film, err := c.desk.api.Raw(ctx, http.MethodGet,
		fmt.Sprintf("/api/v1/video/recordings/%s/file?from=%d&to=%d&node=%s", source, recorded.From, recorded.To, recorded.Node),
		nil, nil)
	file := filepath.Join(c.Dir, c.name+".mp4")
	if err = errors.Join(err, os.WriteFile(file, film, 0o600)); err != nil {
		return err
	}
	decoded, err := decodedPictures(ctx, file)
	c.AtLeast(c.name+"_decoded_from_recording", float64(decoded), 2*frameRate)
	return err
}

// callWithoutH264 has a telephone that knows only VP8 be called and call in. It must be heard in the group.
func (r *run) callWithoutH264(ctx context.Context) error {
	defer r.Part()()
	t, err := r.startTelephone(ctx, baresip, "VP8")
	if err != nil {
		return err
	}
	for i, incoming := range []bool{false, true} {
		c := &videoCall{run: r, phone: t, incoming: incoming}
		if err := c.dial(ctx); err != nil {
			return err
		}
		if c.call, err = r.desk.awaitCall(ctx, "refused"); err != nil {
			return err
		}
		if err := harness.InTurn(ctx, c.talk, c.hangUp); err != nil {
			return err
		}
		r.Figure("calls_with_sound_alone", float64(i+1))
	}
	return nil
}

// talk has baresip talk, and waits until the group has recorded that.
func (c *videoCall) talk(ctx context.Context) error {
	const keyTime = 100 * time.Millisecond
	phone, began := c.phone.program.(*peer.Baresip), state.MillisOf(time.Now())
	if err := errors.Join(phone.Press("*", keyTime), harness.Pause(ctx, 2*time.Second), phone.Press("#", keyTime)); err != nil {
		return err
	}
	_, err := harness.AwaitItem(ctx, c.desk.api, fmt.Sprint("/bursts?group=", c.group), func(b state.Burst) bool {
		return b.Talker == c.phone.unit && b.Start >= began && b.Heard > 0
	})
	return err
}
