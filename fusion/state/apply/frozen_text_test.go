package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnotherSiteKnowsAZonesAlertByItsFieldAndNotByItsWords(t *testing.T) {
	for _, c := range []struct {
		device, text string
		want         bool
	}{
		{state.ZoneDevice + "1", "有人进入", true},
		{"phone", state.ZoneHeading + "我被困了", false},
	} {
		above, below := federated(t, 1, 2), federated(t, 2, 1)
		below.do(command.SitePlaceSet, state.SitePlace{Parent: 1})
		exchangeAll(above, below)
		id := below.do(command.AlertRaise, state.Alert{Unit: 20000, Device: c.device, Text: c.text})
		below.do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
		exchangeAll(above, below)
		if a := alertOf(above, id); a.OfZone() != c.want || a.Zone == nil {
			t.Errorf("%+v arrives as %+v", c, a)
		}
	}
}

func TestOnlyAnOldEntryIsAPartnersByItsWords(t *testing.T) {
	s := sampleSite(t)
	for _, partner := range []*bool{nil, new(true), new(false)} {
		s.do(command.EntryAdd, state.Entry{Kind: state.LinkDownEntry, Text: state.PartnerLabel + "驻地",
			Partner: partner})
		if got, want := s.entries()[0].OfPartner(), partner == nil || *partner; got != want {
			t.Errorf("%+v is a partner's: %t", s.entries()[0], got)
		}
	}
}
