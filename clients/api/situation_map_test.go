package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestOnlyALinkWithPlacesOpensTheMapAndItsLayers(t *testing.T) {
	t.Parallel()
	h, _ := dutyHouse(t)
	ctx, dave := t.Context(), login(t, h, "dave")
	file := must[wire.LayerFile](t)(dave.ReadMap(ctx, strings.NewReader(village), nil))
	layer := must[state.Layer](t)(dave.AddLayer(ctx, sdk.NewID(), wire.LayerRequest{Name: "岩坦镇", Hash: file.Hash}))
	with := createLink(t, h, `{"name":"a","places":true}`).Secret
	without := createLink(t, h, `{"name":"b","pictures":true}`).Secret
	if !situationOf(t, h, with).Places || situationOf(t, h, without).Places {
		t.Error("the situation doesn't say which link has the map")
	}
	answers := map[string]string{with: "岩坦镇", without: "places_not_allowed", dave.Token(): "link_unknown"}
	for _, path := range []string{"/situation/map", "/situation/layers/" + layer.ID.String()} {
		for bearer, want := range answers {
			if _, text := bearerRequest(t, h, "GET", path, bearer, ""); !strings.Contains(text, want) {
				t.Errorf("%s: %s, want %s", path, text, want)
			}
		}
	}
}

func TestAScreensLayerHasNoWholePersonalNumber(t *testing.T) {
	t.Parallel()
	h, _ := dutyHouse(t)
	const households = `{"type":"FeatureCollection","features":[{"type":"Feature","geometry":{"type":"Point",
		"coordinates":[120.135123,28.5]},"properties":{"name":"危房 13912340001 11010519491231002X"}}]}`
	ctx, dave := t.Context(), login(t, h, "dave")
	file := must[wire.LayerFile](t)(dave.ReadMap(ctx, strings.NewReader(households), nil))
	layer := must[state.Layer](t)(dave.AddLayer(ctx, sdk.NewID(), wire.LayerRequest{Name: "危房户", Hash: file.Hash}))
	link := createLink(t, h, `{"name":"a","places":true}`).Secret
	_, text := bearerRequest(t, h, "GET", "/situation/layers/"+layer.ID.String(), link, "")
	if !strings.Contains(text, "危房 139****0001 110***********002X") || !strings.Contains(text, "120.135123") {
		t.Error(text)
	}
}

func TestTheScreensMapHasEverythingWithALocation(t *testing.T) {
	t.Parallel()
	h, dora := dutyHouse(t)
	lat, lon := 27.0, 120.0
	h.Do(command.FixSet, state.Fix{Unit: aliceUnit, Lat: 28, Lon: lon})
	h.Do(command.ContactSet, state.Contact{Unit: aliceUnit, Duty: "网格员"})
	defer h.Presence.Enter(aliceUnit, "console")()
	h.Do(command.AlertAck, state.AlertChange{ID: h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})})
	h.Do(command.AlertRaise, state.Alert{Unit: bobUnit, Lat: &lat, Lon: &lon})
	h.Do(command.AlertRaise, state.Alert{Unit: carolUnit})
	h.Do(command.IncidentOpen, state.IncidentOpening{Title: "nowhere"})
	form := state.ReportForm{Kind: "FIRE", Title: "reported", Lat: &lat, Lon: &lon}
	pinned := h.Do(command.IncidentOpen, state.IncidentOpening{Title: "pinned"})
	h.Do(command.ReportDraft, state.ReportDrafting{Form: form})
	h.Do(command.ReportDraft, state.ReportDrafting{Form: form, Incident: pinned})
	for _, pin := range []state.AnnotationShape{pinAt(29, state.AboutIncident(pinned)), pinAt(30, "site:1")} {
		must[state.Annotation](t)(dora.PutAnnotation(t.Context(), sdk.NewID(), pin))
	}

	var m wire.SituationMap
	_, text := bearerRequest(t, h, "GET", "/situation/map", createLink(t, h, `{"name":"a","places":true}`).Secret, "")
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	if len(m.People) != 1 || !m.People[0].Online || len(m.Alerts) != 2 || len(m.Incidents) != 2 || m.Layers == nil {
		t.Error(text)
	}
	for _, want := range []string{
		"网格员 28 120", "alice 28 120 true", "bob 27 120 false", "reported 27 120", "pinned 29 120", "here 0 30 120",
	} {
		if !strings.Contains(fmt.Sprint(m), want) {
			t.Errorf("%v lacks %s", m, want)
		}
	}
}
