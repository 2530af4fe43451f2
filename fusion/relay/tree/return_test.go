package tree_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestWhatASiteWroteDuringAMistakenCutArrives(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(10 * time.Second)
	id := p.flash(county)
	p.run(10 * time.Second)
	p.Sites[county].Enrol(p.Sites[city])
	p.run(20 * time.Second)
	p.wantConfirmed(county, id)
}

func TestANewParentGetsTheOrderThatWaitedForTheOldOne(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	p.Sites[city].Isolate()
	p.Sites[centre].Do(command.PeerCut, state.PeerKey{Site: city})
	id := p.order(county)
	p.run(10 * time.Second)
	p.add(city).Join(p.Sites[centre], "")
	p.run(10 * time.Second)
	p.Sites[county].Do(command.PeerCut, state.PeerKey{Site: city})
	p.Sites[county].Join(p.Sites[city], "")
	p.run(20 * time.Second)
	p.wantConfirmed(county, id, nextCounty, cousin, cousin+1)
}

// follow issues the next message of a warning, for a division.
func (p *province) follow(at fusion.Site, id fusion.ID, kind warning.Kind, code string) {
	n, _ := p.Sites[at].State().Notice(id)
	w := n.Warning
	w.Kind, w.Refers = kind, []warning.ID{w.ID}
	w.ID.Identifier, w.ID.Sent = w.ID.Identifier+"+", p.Now
	w.Parts[0].Area[0].Divisions[0] = state.DivisionOf(code)
	p.Sites[at].Do(command.NoticeAdd, state.Notice{Warning: w})
	p.run(10 * time.Second)
}

func TestAWarningEndsAtASiteThatHasMoved(t *testing.T) {
	move := func(p *province) {
		p.Sites[township].Join(p.Sites[nextCounty], "331124")
		p.run(20 * time.Second)
	}
	for name, story := range map[string]func(p *province, id fusion.ID){
		"lifted while its county is dead": func(p *province, id fusion.ID) {
			p.Sites[county].Isolate()
			p.follow(centre, id, warning.Cancel, "330000")
			move(p)
		},
		"lifted while its dead county is bypassed": func(p *province, id fusion.ID) {
			p.Sites[county].Isolate()
			p.follow(centre, id, warning.Cancel, "330000")
			p.Sites[township].Enrol(p.Sites[cousin])
			p.run(30 * time.Second)
		},
		"lifted while its county is cut out": func(p *province, id fusion.ID) {
			p.Sites[centre].Do(command.PeerCut, state.PeerKey{Site: county})
			p.run(10 * time.Second)
			p.follow(centre, id, warning.Cancel, "330000")
			move(p)
		},
		"narrowed to another city": func(p *province, id fusion.ID) {
			p.Sites[county].Isolate()
			p.follow(centre, id, warning.Update, "330300")
			move(p)
		},
		"lifted by its former county": func(p *province, id fusion.ID) {
			move(p)
			p.follow(county, id, warning.Cancel, "330000")
		},
	} {
		p := newProvince(t, 2, 2, 2)
		id := p.warn()
		for _, s := range []fusion.Site{township, county} {
			p.run(time.Second)
			p.Sites[s].Do(command.NoticeReport, state.IDKey{ID: id})
		}
		p.run(time.Second)
		story(p, id)
		if n, err := p.Sites[township].State().Notice(id); err != nil || n.Open() {
			t.Errorf("%s, it is still in force: %v", name, err)
		}
	}
}

func TestASiteThatHasMovedLearnsOfTheLiftingsOfManyWarnings(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	var ids []fusion.ID
	for range 70 { // more than one command asks after
		ids = append(ids, p.warn())
		p.run(time.Second)
	}
	p.run(10 * time.Second)
	inForce := func() (count int) {
		for _, id := range ids {
			if n, err := p.Sites[township].State().Notice(id); err == nil && n.Open() {
				count++
			}
		}
		return count
	}
	if got := inForce(); got != len(ids) {
		t.Fatalf("%d warnings have come", got)
	}
	p.Sites[centre].Do(command.PeerCut, state.PeerKey{Site: county})
	p.Sites[county].Isolate()
	for _, id := range ids {
		p.follow(centre, id, warning.Cancel, "330000")
	}
	p.Sites[township].Join(p.Sites[nextCounty], "331124")
	if p.run(time.Minute); inForce() != 0 {
		t.Errorf("%d are still in force", inForce())
	}
}
