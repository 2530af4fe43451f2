package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func lostReport(site fusion.Site) state.Lost {
	return state.Lost{Site: site, Tried: []string{"phone", "satphone", "radio", "neighbour"}, Lacking: []string{"shortwave", "beidou", "messenger"}}
}

func (s *site) lost() state.Lost {
	s.t.Helper()
	list := must[[]state.Lost](s.t)(s.view().Lost())
	if len(list) != 1 {
		s.t.Fatalf("%+v", list)
	}
	return list[0]
}

func TestASiteIsLostOnceAPersonHasTriedEveryMeans(t *testing.T) {
	a := federated(t, 1, 2)
	incomplete := lostReport(2)
	incomplete.Lacking = incomplete.Lacking[1:]
	a.refused("means_left", command.SiteLost, incomplete)
	a.refused("means_left", command.SiteLost, state.Lost{Site: 2, Lacking: state.Means()})
	a.refused("peer_unknown", command.SiteLost, lostReport(3))
	a.do(command.SiteLost, lostReport(2))
	if l := a.lost(); !l.Open() || l.By != "zhang" || l.At != state.Millis(a.now) {
		t.Fatalf("%+v", l)
	}
	a.refused("lost_already", command.SiteLost, lostReport(2))
	a.do(command.SiteFound, state.PeerKey{Site: 2})
	if l := a.lost(); l.Open() || l.EndedBy != "zhang" {
		t.Fatalf("%+v", l)
	}
	a.refused("not_lost", command.SiteFound, state.PeerKey{Site: 2})
	a.do(command.SiteLost, lostReport(2))
}

func TestWhateverComesOfALostSiteSaysThatItIsThere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(b, 1)
	exchangeAll(a, b)
	a.do(command.SiteLost, lostReport(2))
	b.now = a.now + 60_000
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{20100}, Text: "我们都在", Precedence: fusion.Flash})
	a.now = b.now
	exchange(a, b)
	l := a.lost()
	if l.Open() || l.EndedBy != "" || l.Heard <= l.At {
		t.Fatalf("%+v", l)
	}
	found := false
	for _, e := range must[[]state.Audit](t)(a.view().Audit(1, 500)) {
		found = found || e.Action == "site.found" && e.By == "system" && e.Target == "2"
	}
	if !found {
		t.Error("the audit does not say that the site was heard again")
	}
}

func TestALayerKeepsItsFileUntilItIsTakenAway(t *testing.T) {
	s := sampleSite(t)
	l := state.Layer{Name: "乡镇界线", Hash: sampleFile().Hash, Size: 100}
	s.refused("layer_too_large", command.LayerAdd, state.Layer{Name: "大", Hash: sampleFile().Hash, Size: state.MaxLayerSize + 1})
	s.refused("file_unknown", command.LayerAdd, state.Layer{Name: "无", Hash: fileHash('e'), Size: 1})
	id := s.do(command.LayerAdd, l)
	month := state.Millis(31 * 24 * 3600 * 1000)
	expireAMonthLater := func() {
		s.now += int64(month)
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now), Limit: 100})
	}
	expireAMonthLater()
	if w, there, err := s.view().FileWorth(l.Hash); !w.Keep || !there || err != nil {
		t.Fatal(w, there, err)
	}
	if needed := must[bool](t)(s.view().FileReferenced(l.Hash)); !needed {
		t.Fatal("the file of a layer is given up")
	}
	s.do(command.LayerDrop, state.IDKey{ID: id})
	s.refused("layer_unknown", command.LayerDrop, state.IDKey{ID: id})
	expireAMonthLater()
	if needed := must[bool](t)(s.view().FileReferenced(l.Hash)); needed {
		t.Fatal("the file of a layer that is gone stays")
	}
}
