package api

import (
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// withPlaces admits only screens whose link allows the map.
func (g *guards) withPlaces(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
	link, err := g.screens.ValidLink(linkHash(r))
	if err != nil {
		return err
	}
	if err := needPlaces(link); err != nil {
		return err
	}
	return serve(w, r)
}

func needPlaces(link state.SituationLink) error {
	if !link.Places {
		return fusion.E(fusion.NotAllowed, "places_not_allowed", "this link doesn't show the map")
	}
	return nil
}

func (s *situationRoutes) getSituationMap(*http.Request) (wire.SituationMap, error) {
	return s.situations.places.get(s, s.gatherSituationMap)
}

func (s *situationRoutes) gatherSituationMap() (wire.SituationMap, error) {
	s.watchLocations()
	sites, err := s.sites.States()
	if err != nil {
		return wire.SituationMap{}, err
	}
	live := situation.Live{Sites: sites, Reach: s.reach.By(sites)}
	return view(s, func(v *state.View) (wire.SituationMap, error) {
		live.Alerts = s.alerts.Unrecorded(v)
		return situation.Map(v, live, msOf(s.now()))
	})
}

const mediaGeoJSON = "application/geo+json"

// getSituationLayer finds the file by its layer, so that a link opens no other file.
func (s *situationRoutes) getSituationLayer(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	layer, err := getObject(s, (*state.View).Layer, id)
	if err != nil {
		return err
	}
	f, err := s.files.Open(r.Context(), layer.Hash)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	w.Header().Set("Content-Type", mediaGeoJSON)
	http.ServeContent(w, r, "", time.Time{}, f)
	return nil
}
