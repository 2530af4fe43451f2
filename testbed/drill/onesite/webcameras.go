package onesite

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// webCamera tests a camera that sends by WHIP. It also tests that another node of the site offers this and
// the other cameras.
type webCamera struct{ second *peer.Server }

const webName = "无人机二号"

// minHeardMS is how much of a camera's tone a viewer must hear, in ms.
const minHeardMS = 500

func (w *webCamera) run(ctx context.Context, c *cameraDrill) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	c.drill.Say("--- WHIP, and all from another node")
	sendCtx, stop := context.WithCancel(ctx)
	defer stop()
	sent := make(chan peer.Outsider, 1) // the result of the sender, a GStreamer program
	began := time.Now()
	go func() {
		o, err := peer.RunOutsider(ctx, sendCtx, "whip", "https://"+c.server.HTTP+"/api/v1/whip?kind=drone&name="+url.QueryEscape(webName), c.admin.Token())
		if err != nil {
			o.Error += err.Error()
		}
		sent <- o
	}()
	src, err := awaitOnline(ctx, c.admin, webName)
	if err != nil {
		return err
	}
	c.drill.Figure("whip_online_ms", float64(time.Since(began).Milliseconds()))
	c.drill.Check("a WHIP sender is a source with sound", "true", fmt.Sprintf("%+v", src),
		slices.Contains(src.Powers, "sounds"))
	if err := w.watch(ctx, c.drill, "a WHIP sender is seen and heard by WHEP", c.server, c.admin, src.ID); err != nil {
		return err
	}
	if err := w.fromSecondNode(ctx, c, src.ID); err != nil {
		return err
	}
	stop()
	o := <-sent
	c.drill.Check("the WHIP sender ends in order", "201, 200", fmt.Sprintf("%d, %d %s", o.Offer, o.End, o.Error),
		o.Offer == http.StatusCreated && o.End == http.StatusOK)
	return nil
}

// watch has GStreamer watch and listen by WHEP.
func (w *webCamera) watch(ctx context.Context, d *harness.Drill, what string, s *peer.Server, api *peer.API,
	id fusion.ID) error {
	o, err := peer.RunOutsider(ctx, ctx, "whep", "https://"+s.HTTP+"/api/v1/whep/"+id.String(), api.Token())
	if err != nil {
		return err
	}
	d.Check(what, fmt.Sprintf("5 pictures, %d ms of its tone", minHeardMS),
		fmt.Sprintf("%d pictures, %d ms", o.Pictures, o.Heard), o.Pictures >= 5 && o.Heard >= minHeardMS)
	return nil
}

// fromSecondNode adds a second node, and uses there the cameras and recordings of the first.
func (w *webCamera) fromSecondNode(ctx context.Context, c *cameraDrill, web fusion.ID) error {
	api, err := w.join(ctx, c)
	if err != nil {
		return err
	}
	if _, err := awaitOnline(ctx, api, webName); err != nil {
		return err
	}
	if err := w.watch(ctx, c.drill, "the same from another node", w.second, api, web); err != nil {
		return err
	}
	var list wire.VideoRecordings
	if err := api.Call(ctx, http.MethodGet, "/video/recordings?source="+web.String(), nil, &list); err != nil {
		return err
	}
	c.drill.Check("recordings are listed at another node", "of node-1", fmt.Sprintf("%+v", list),
		len(list.Items) > 0 && list.Items[0].Node == "node-1" && len(list.Unreached) == 0)
	if len(list.Items) == 0 {
		return nil
	}
	last := list.Items[len(list.Items)-1]
	p, err := probe(ctx, c.drill, api, recordingFile(last)+"&node="+last.Node, "packets")
	c.drill.Check("a recording of one node plays at another", "h264 and opus", fmt.Sprintf("%+v %v", p.Streams, err),
		err == nil && len(p.Streams) == 2 && p.Streams[0].Codec == "h264" && p.Streams[1].Codec == "opus")
	return w.recorder(ctx, c.drill, api)
}

func (w *webCamera) join(ctx context.Context, c *cameraDrill) (*peer.API, error) {
	output, err := c.server.Tool(ctx, "token")
	if err != nil {
		return nil, err
	}
	words := strings.Fields(output)
	token := words[len(words)-1]
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	more := fmt.Sprintf("node: node-2\nnodes: {listen: \"127.0.0.1:%d\"}\n", ports[0])
	if w.second, err = c.drill.NewServer(ctx,
		peer.ServerConfig{Dir: c.drill.Dir + "/second", Data: c.drill.Dir + "/second-data", More: more}); err != nil {
		return nil, err
	}
	// The site knows this account already, so the second node prints none.
	w.second.User, w.second.Pass = c.server.User, c.server.Pass
	if err := c.drill.Launch(ctx, w.second, "-join", token); err != nil {
		return nil, err
	}
	api, _, err := peer.NewAPI(w.second.HTTP, w.second.Trust).Login(ctx, c.server.User, c.server.Pass)
	return api, err
}

// recorder asks the second node for the presets and recordings of a GB/T 28181 recorder's camera. The
// recorder is registered at the first node, so the second must pass the requests on.
func (w *webCamera) recorder(ctx context.Context, d *harness.Drill, api *peer.API) error {
	cam, err := awaitOnline(ctx, api, "大坝1号")
	if err != nil {
		return err
	}
	path := "/video/sources/" + cam.ID.String()
	var presets []wire.VideoPreset
	_, ok, _ := harness.PollFor(ctx, 30*time.Second, 100*time.Millisecond, func() (bool, error) {
		presets, _ = harness.FirstPage[wire.VideoPreset](ctx, api, path+"/presets") // empty after an error
		return len(presets) > 0, nil
	})
	d.Check("a camera's presets from another node", "大门", fmt.Sprintf("%+v", presets), ok)
	var clips struct{ Items []wire.VideoClip }
	now := time.Now()
	if err := api.Call(ctx, http.MethodGet, fmt.Sprintf("%s/recordings?from=%d&to=%d", path, now.Add(-time.Hour).UnixMilli(), now.UnixMilli()), nil, &clips); err != nil || len(clips.Items) == 0 {
		return fmt.Errorf("a recorder's own recordings from another node: %+v: %w", clips, err)
	}
	var replay wire.VideoReplay
	if err := api.Call(ctx, http.MethodPost, path+"/replay", clips.Items[0], &replay); err != nil {
		return err
	}
	_, ok = harness.Await(ctx, func() bool {
		_, found, _ := harness.FindItem(ctx, api, "/video/sources", func(s wire.VideoSource) bool {
			return s.ID == replay.Source && slices.Contains(s.Powers, "plays")
		})
		return found
	})
	d.Check("a recorder's own recording is replayed from another node", "a source there", replay.Source.String(), ok)
	return nil
}
