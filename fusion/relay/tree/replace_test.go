package tree_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) replaceCounty() {
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	p.add(county).Join(p.Sites[city], "")
	p.run(time.Minute)
}

func TestARestoredCityLearnsOfItsOwnCutInAQuietTree(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	restore := p.Sites[city].Backup()
	stolen, _ := p.Sites[city].State().Peer(county)
	id := p.flash(farTownship)
	p.replaceCounty()
	restore()
	p.run(time.Minute)
	v := p.Sites[city].State()
	if now, _ := v.Peer(county); now.Cut == 0 && bytes.Equal(now.Key, stolen.Key) {
		t.Error("the city trusts the stolen server")
	}
	if h, err := v.TreeHealth(); !h.LacksChild {
		t.Errorf("nobody is told that the new server must join again: %v", err)
	}
	if _, err := v.Message(id); err != nil {
		t.Error(err)
	}
}

func TestANewServerGetsOpenOrdersForItsPeopleButNoOldMessages(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	old := p.flash(centre)
	p.order(centre)
	p.run(10 * time.Second)
	p.replaceCounty()
	p.wantEverywhere(old, county)
	person := p.enrol(everybody, county, 101)
	if r := p.lastOrder(county); len(r.Called) != 1 || r.Called[0].Unit != person {
		t.Errorf("%+v", r.Called)
	}
}

func TestTheIssuersWarningNamesACountyThatWasCutOut(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(time.Minute)
	id := p.warn()
	p.run(time.Second)
	p.list(id, 0, fusion.NewNumber(city, 1))
	v := p.Sites[centre].State()
	n, _ := v.Notice(id)
	silent, err := v.SilentSites(n)
	if !slices.ContainsFunc(silent, func(s state.SentSite) bool { return s.Site == county }) {
		t.Errorf("%+v, %v", silent, err)
	}
}
