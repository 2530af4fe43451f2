package network_test

import (
	"crypto/ed25519"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// listPayload is the payload of an op that has a list of conditions or statements.
func listPayload[T any](list ...T) []byte { return must(op.MarshalPayload(map[int][]T{1: list})) }

// tellCentre applies the nth made-up op of the city at the centre.
func (p *province) tellCentre(n byte, t op.Type, payload []byte) {
	from := p.Sites[city]
	o := op.Op{ID: fusion.ID{1, n}, Origin: city, Incarnation: must(from.State().Site()).Incarnation, Type: t,
		Version: 1, Audience: []op.Sequence{{Site: centre, Seq: 1000 + uint64(n)}},
		Payload: payload[:min(len(payload), op.MaxPayload)]}
	letter, err := op.Seal(&o, from.Key)
	if err != nil {
		p.t.Fatal(err)
	}
	taking := state.RelayTaking{From: city, Letters: []state.RelayLetter{{Dest: centre, Data: letter}}}
	must(p.Sites[centre].Try(command.RelayTake, taking))
}

func FuzzASiteReportsOnlyForItsSubtree(f *testing.F) {
	const otherCity = city + 1
	for _, s := range []fusion.Site{centre, city, otherCity} {
		f.Add(listPayload(state.SiteCondition{Site: s, Condition: state.Condition{Problems: []string{"disk_low"}}}))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		p := newProvince(t, 2)
		p.tellCentre(0, op.ConditionsTold, payload)
		for _, x := range p.survey(centre).Sites {
			if x.Site != city && len(x.Problems) > 0 {
				t.Errorf("the city spoke for %+v", x)
			}
		}
		own := state.SiteCondition{Site: city, Condition: state.Condition{Release: "2"}}
		if p.tellCentre(1, op.ConditionsTold, listPayload(own)); p.row(centre, city).Release != "2" {
			t.Error("the city isn't believed about itself")
		}
	})
}

// BenchmarkSurvey has 1,402 sites: 100 made-up counties below the city, with 13 townships each.
func BenchmarkSurvey(b *testing.B) {
	p := newProvince(b, 1)
	key, ops := p.Sites[city].Key, byte(0)
	entry := func(s fusion.Site) tree.Entry {
		id := tree.Identity{Site: s, Key: tree.KeyOf(key[ed25519.SeedSize:])}
		return tree.Entry{Identity: id, Name: "某某镇", Version: state.ClusterVersion}
	}
	addChildren := func(parent, first, n fusion.Site) {
		roll, conditions := tree.Roll{Self: entry(parent)}, []state.SiteCondition{{Site: parent}}
		for s := first; s < first+n; s++ {
			roll.Children = append(roll.Children, entry(s))
			link := state.LinkCondition{Site: s, State: "reachable", Bearers: []string{"internet"}}
			conditions[0].Condition.Links = append(conditions[0].Condition.Links, link)
			link.Site = parent
			own := state.Condition{Release: "1.2", Links: []state.LinkCondition{link}}
			conditions = append(conditions, state.SiteCondition{Site: s, Condition: own})
		}
		x := tree.Statement{Kind: tree.RollKind, By: roll.Self.Identity, Serial: 99, Body: must(command.Marshal(roll))}
		p.tellCentre(ops, op.TreeTold, listPayload(x.Signed(key)))
		p.tellCentre(ops+1, op.ConditionsTold, listPayload(conditions...))
		ops += 2
	}
	addChildren(city, county, 100)
	for i := range fusion.Site(100) {
		addChildren(county+i, 200+13*i, 13)
	}
	for b.Loop() {
		if sites := p.survey(centre).Sites; len(sites) != 1402 || sites[1401].Release == "" {
			b.Fatalf("%d sites, or no conditions", len(sites))
		}
	}
}
