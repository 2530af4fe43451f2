package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func lost(site fusion.Site) state.Lost {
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
	some := lost(2)
	some.Lacking = some.Lacking[1:]
	a.refused("means_left", command.SiteLost, some)
	a.refused("means_left", command.SiteLost, state.Lost{Site: 2, Lacking: state.Means()})
	a.refused("peer_unknown", command.SiteLost, lost(3))
	a.do(command.SiteLost, lost(2))
	if l := a.lost(); !l.Open() || l.By != "zhang" || l.At != state.Millis(a.at) {
		t.Fatalf("%+v", l)
	}
	a.refused("lost_already", command.SiteLost, lost(2))
	a.do(command.SiteFound, state.PeerKey{Site: 2})
	if l := a.lost(); l.Open() || l.EndedBy != "zhang" {
		t.Fatalf("%+v", l)
	}
	a.refused("not_lost", command.SiteFound, state.PeerKey{Site: 2})
	a.do(command.SiteLost, lost(2))
}

func TestWhateverComesOfALostSiteSaysThatItIsThere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(b, 1)
	calm(a, b)
	a.do(command.SiteLost, lost(2))
	b.at = a.at + 60_000
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{20100}, Text: "我们都在", Precedence: fusion.Flash})
	a.at = b.at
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
	s := furnished(t)
	l := state.Layer{Name: "乡镇界线", Hash: file().Hash, Size: 100}
	s.refused("layer_too_large", command.LayerAdd, state.Layer{Name: "大", Hash: file().Hash, Size: state.MaxLayerSize + 1})
	s.refused("file_unknown", command.LayerAdd, state.Layer{Name: "无", Hash: hash('e'), Size: 1})
	id := s.do(command.LayerAdd, l)
	month := state.Millis(31 * 24 * 3600 * 1000)
	later := func() {
		s.at += int64(month)
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.at), Limit: 100})
	}
	later()
	if w, there, err := s.view().FileWorth(l.Hash); !w.Keep || !there || err != nil {
		t.Fatal(w, there, err)
	}
	if needed := must[bool](t)(s.view().FileReferenced(l.Hash)); !needed {
		t.Fatal("the file of a layer is given up")
	}
	s.do(command.LayerDrop, state.IDKey{ID: id})
	s.refused("layer_unknown", command.LayerDrop, state.IDKey{ID: id})
	later()
	if needed := must[bool](t)(s.view().FileReferenced(l.Hash)); needed {
		t.Fatal("the file of a layer that is gone stays")
	}
}
