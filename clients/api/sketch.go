package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"os/exec"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ShowSketch turns the sketch of a file of some media type into a file that a browser shows.
type ShowSketch func(ctx context.Context, mediaType string, sketch []byte) (file []byte, shownType string, err error)

// sketchRoutes serves the small forms in which photos and voice notes cross thin links.
type sketchRoutes struct {
	base
	thinLinks ThinLinks
	show      ShowSketch
}

func (s *sketchRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /files/{hash}/sketch", handler: download(mediaOctets, s.getSketch), timeout: downloadTimeout,
				summary: "The small form of a photo (PNG) or a voice note (WAV) whose original hasn't arrived from another site."},
			{pattern: "POST /files/{hash}/sketch", handler: answer(s.askForSketch), right: identity.TalkAnywhere,
				summary: "Ask a file's site to send its small form before other words. Only calls for help, and what is " +
					"immediate or above, still go first."},
			{pattern: "GET /ways/{id}/files", handler: withID(s.listFileWays), canWait: true,
				summary: "How far each attachment of a message has come on this site's thin links. The list is empty on fast links."},
		},
	}
}

// awaitedFile returns the request's file if the caller may see it, and it hasn't arrived.
func (s *sketchRoutes) awaitedFile(r *http.Request) (state.Content, error) {
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (state.Content, error) {
		x, awaited, err := v.Content(r.PathValue("hash"))
		if err == nil && awaited {
			awaited, err = seesContent(vis, v, x)
		}
		if err == nil && !awaited {
			err = fusion.E(fusion.NotFound, "file_unknown", "no such file is on its way")
		}
		return x, err
	})
}

func (s *sketchRoutes) getSketch(w http.ResponseWriter, r *http.Request) error {
	x, err := s.awaitedFile(r)
	if err != nil {
		return err
	}
	if x.Sketch == nil || x.Sketch.State != state.SketchHere {
		return fusion.E(fusion.NotFound, "file_on_its_way", "it is on its way from site %d, and no small form is here", x.From)
	}
	file, mediaType, err := s.show(r.Context(), x.Type, x.Sketch.Data)
	if errors.Is(err, exec.ErrNotFound) {
		return fusion.E(fusion.Conflict, "no_program", "this server lacks ffmpeg or codec2")
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Cache-Control", "private, max-age=86400, immutable")
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
	return nil
}

func (s *sketchRoutes) askForSketch(r *http.Request) (empty, error) {
	x, err := s.awaitedFile(r)
	if err == nil {
		_, err = s.do(r, command.FileSketchAsk, state.ContentKey{Hash: x.Hash})
	}
	return empty{}, err
}

func (s *sketchRoutes) listFileWays(r *http.Request, id fusion.ID) (page[wire.FileWay], error) {
	var ways []state.SketchWay
	list, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (list []wire.FileWay, _ error) {
		m, err := vis.Message(v, id)
		if err != nil {
			return nil, err
		}
		ways, err = v.SketchWays(m)
		for _, w := range ways {
			name, _ := v.SiteName(w.Site) // the page then shows its number
			list = append(list, wire.FileWay{Hash: m.Attachments[w.Index].Hash, Kind: cmp.Or(w.Kind, "other"), Site: w.Site,
				Name: name, State: sketchState(w)})
		}
		return list, err
	})
	if slices.ContainsFunc(ways, func(w state.SketchWay) bool { return w.State == state.Waiting }) {
		line := s.thinLinks.Line(r.Context()).Items
		for i, w := range ways {
			isIt := func(x wire.ThinItem) bool { return x.Object == w.SketchID() && x.Site == w.Site }
			if at := slices.IndexFunc(line, isIt); at >= 0 {
				list[i].Way = &line[at].Way
			}
		}
	}
	return pageOf(list), err
}

func sketchState(w state.SketchWay) string {
	switch {
	case w.State == state.Arrived:
		return "arrived"
	case w.Owed || w.State == state.Waiting:
		return "waiting"
	}
	return cmp.Or(w.Why, "needs_fast")
}
