package tree_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) press(text string, lat float64) fusion.ID {
	id := p.Sites[township].Do(command.AlertRaise,
		state.Alert{Unit: fusion.NewNumber(township, 1), Device: "phone", Text: text, Lat: &lat, Lon: new(119.5)})
	p.run(5 * time.Second)
	return id
}

func (p *province) wantOneAlert(text string, lat float64) {
	p.t.Helper()
	p.run(time.Minute)
	for _, s := range []fusion.Site{township, county} {
		if open, err := p.Sites[s].State().OpenAlerts(); len(open) != 1 || open[0].Text != text || *open[0].Lat != lat {
			p.t.Errorf("at site %d: %+v, %v", s, open, err)
		}
	}
}

func TestARestoreErasesNoWordsOfACallForHelp(t *testing.T) {
	for _, when := range []string{"backup before the call", "backup during the call", "press while cut off"} {
		t.Run(when, func(t *testing.T) {
			p := newProvince(t, 2, 2, 2)
			restore := p.Sites[township].Backup()
			id := p.press("被困", 28.1)
			if when != "backup before the call" {
				restore = p.Sites[township].Backup()
			}
			p.Sites[township].Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
			p.press("已上屋顶，三个孩子", 28.2)
			restore()
			if when == "press while cut off" {
				p.Sites[township].Isolate()
				p.press("快来", 28.3)
				p.Sites[township].Connect(p.Sites[county])
			} else {
				p.wantOneAlert("被困\n已上屋顶，三个孩子", 28.2)
				p.press("快来", 28.3)
			}
			p.wantOneAlert("被困\n已上屋顶，三个孩子\n快来", 28.3)
		})
	}
}
