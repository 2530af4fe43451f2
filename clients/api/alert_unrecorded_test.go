package api_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestADeskThatConnectsLaterHearsAnUnrecordedAlert(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	h.API.Sound(state.Alert{ID: fusion.ID{7}, Unit: 12001, Text: "救命"})
	sounds := make(chan state.Alert, 1)
	handler := sdk.Handler{Sound: func(a state.Alert) { sounds <- a }}
	must[*sdk.Session](t)(login(t, h, "dora").Open(t.Context(), newEventsOnly, handler))
	select {
	case a := <-sounds:
		if a.Text != "救命" {
			t.Errorf("the desk hears %+v", a)
		}
	case <-time.After(time.Minute):
		t.Error("the desk hears nothing")
	}
}
