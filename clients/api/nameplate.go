package api

import (
	"io"
	"net/http"
	"sync"

	"github.com/guantong-net/guantong/clients/internal/photo"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const maxEmblemFile = 16 << 20 // octets, before scaling

// nameplateRoutes serves the site's nameplate and emblem.
type nameplateRoutes struct {
	base

	emblemMu sync.Mutex // held while an emblem is read, which takes much memory
}

func (s *nameplateRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /nameplate", handler: answer(s.getNameplate), summary: "The site's name and emblem."},
			{pattern: "GET /situation/nameplate", handler: answer(s.getNameplate), guard: screenLink,
				summary: "The site's name and emblem, for a situation screen."},
			{pattern: "PUT /nameplate/emblem", handler: upload(mediaOctets, answer(s.putEmblem)),
				right: identity.AdminObjects, limit: maxEmblemFile, timeout: importTimeout,
				summary: "Set the site's emblem from a PNG or JPEG of up to 16 MiB and 24 million pixels. It is " +
					"scaled down."},
			{pattern: "DELETE /nameplate/emblem", handler: answer(s.deleteEmblem), right: identity.AdminObjects,
				summary: "Remove the site's emblem."},
		},
		events: eventRules{
			// Phones show no emblem, and on a thin link it would delay urgent events.
			"nameplate": seenBy[state.Nameplate](func(c *dispatch.Actor) bool { return !c.OnPhone() }),
		},
	}
}

func (s *nameplateRoutes) getNameplate(*http.Request) (state.Nameplate, error) {
	return view(s, (*state.View).Nameplate)
}

func (s *nameplateRoutes) putEmblem(r *http.Request) (state.Nameplate, error) {
	if !s.emblemMu.TryLock() {
		return state.Nameplate{}, fusion.E(fusion.Busy, "too_many_requests", "another emblem is being read")
	}
	defer s.emblemMu.Unlock()
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return state.Nameplate{}, readError(err)
	}
	icon, err := photo.Icon(file, state.MaxEmblem)
	if err != nil {
		return state.Nameplate{}, bad("bad_emblem",
			"an emblem is a whole PNG or JPEG of at most %d pixels", photo.MaxPixels)
	}
	if _, err := s.change(r, command.EmblemSet, state.Emblem{PNG: icon}); err != nil {
		return state.Nameplate{}, err
	}
	return s.getNameplate(r)
}

func (s *nameplateRoutes) deleteEmblem(r *http.Request) (empty, error) {
	return s.do(r, command.EmblemSet, state.Emblem{})
}
