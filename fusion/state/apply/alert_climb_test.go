package apply_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// siteChain is a chain of sites that share a clock: 1 is the province, 2 the city, 3 the county. Each
// escalates alerts by its own times, and links can be cut.
type siteChain struct {
	sites       []*site
	now         int64
	cut         map[[2]fusion.Site]bool
	escalations []string // the sites' stages, in the order they were reached
	step        time.Duration
}

func newSiteChain(t testing.TB, n fusion.Site) *siteChain {
	b := &siteChain{now: startTime, step: time.Second, cut: make(map[[2]fusion.Site]bool)}
	for s := range n {
		var others []fusion.Site
		for o := range n {
			if o != s {
				others = append(others, o+1)
			}
		}
		b.sites = append(b.sites, federated(t, s+1, others...))
	}
	for _, s := range b.sites[1:] {
		s.do(command.SitePlaceSet, state.SitePlace{Parent: s.number() - 1})
	}
	exchangeAll(b.sites...)
	for _, s := range b.sites {
		b.now = max(b.now, s.now)
	}
	return b
}

func (b *siteChain) site(n fusion.Site) *site { return b.sites[n-1] }

// setCut cuts or restores the links between a site and others.
func (b *siteChain) setCut(cut bool, s fusion.Site, from ...fusion.Site) {
	for _, o := range from {
		b.cut[[2]fusion.Site{s, o}], b.cut[[2]fusion.Site{o, s}] = cut, cut
	}
}

// deliver delivers what one site owes another, and the answer, unless their link is cut.
func (b *siteChain) deliver(from, to *site) {
	if from == to || b.cut[[2]fusion.Site{from.number(), to.number()}] {
		return
	}
	owes := slices.ContainsFunc(must[[]ledger.Stream](from.t)(from.view().Streams(to.number())), func(s ledger.Stream) bool { return s.Count > 0 || len(s.Voids) > 0 })
	if !owes {
		return
	}
	from.now, to.now = b.now-1000, b.now-1000 // a command advances its site's clock by a second
	to.take(from.number(), from.owed(to.number())...)
	from.take(to.number(), to.owed(from.number())...)
}

// advance advances the clock step by step.
func (b *siteChain) advance(d time.Duration) {
	ladder := escalation.Ladder{15 * time.Second, 30 * time.Second, time.Minute}
	for range int(d / b.step) {
		b.now += b.step.Milliseconds()
		for _, s := range b.sites {
			due, _ := ladder.Step(time.UnixMilli(b.now), must[[]state.Climb](s.t)(s.view().Climbs()))
			for _, x := range due {
				s.now = b.now - 1000
				s.do(command.AlertEscalate, state.AlertChange{ID: x.Alert.ID, Stage: x.Stage})
				b.escalations = append(b.escalations, fmt.Sprint(s.number(), " ", x.Stage))
			}
		}
		for _, from := range b.sites {
			for _, to := range b.sites {
				b.deliver(from, to)
			}
		}
	}
}

func (b *siteChain) raise(n fusion.Site) fusion.ID { return b.raiseMarked(n, "") }

// raiseMarked raises an alert with an exercise's mark, as it is left from before an upgrade.
func (b *siteChain) raiseMarked(n fusion.Site, exercise string) fusion.ID {
	s := b.site(n)
	s.now = b.now - 1000
	return s.do(command.AlertRaise,
		state.Alert{Unit: fusion.NewNumber(n, 1), Group: fusion.NewNumber(n, 100), Text: "塌方", Exercise: exercise})
}

func (b *siteChain) ack(n fusion.Site, id fusion.ID) {
	s := b.site(n)
	s.now = b.now - 1000
	s.do(command.AlertAck, state.AlertChange{ID: id})
}

// knows reports whether a site has an alert.
func (b *siteChain) knows(n fusion.Site, id fusion.ID) bool {
	_, err := b.site(n).view().Alert(id)
	return err == nil
}

// wantTakenBy checks that each of the sites names the dispatcher of one site as the one who took the alert.
func (b *siteChain) wantTakenBy(id fusion.ID, by fusion.Site, sites ...fusion.Site) {
	t := b.sites[0].t
	t.Helper()
	for _, n := range sites {
		want := fmt.Sprint("zhang@", by)
		if n == by {
			want = "zhang"
		}
		if x := alertOf(b.site(n), id); x.State != state.AlertAcknowledged || x.AckedBy != want {
			t.Errorf("site %d: %s by %q, want %q", n, x.State, x.AckedBy, want)
		}
	}
}

func callsOf(a state.Alert) (out []string) {
	for _, x := range a.Calls {
		out = append(out, fmt.Sprint(x.From, ">", x.To))
	}
	return out
}

func TestAnAlertThatNobodyTakesClimbsFromSiteToSite(t *testing.T) {
	b := newSiteChain(t, 3)
	id := b.raise(3)
	b.advance(59 * time.Second)
	if b.knows(2, id) {
		t.Fatal("the city got the alert too early")
	}
	b.advance(50 * time.Second)
	if !b.knows(2, id) || b.knows(1, id) {
		t.Fatal("after 109 s the city should know of it, and the province should not")
	}
	b.advance(20 * time.Second)
	for _, s := range b.sites {
		if x := alertOf(s, id); !slices.Equal(callsOf(x), []string{"3>2", "2>1"}) || !x.Calls[0].Had || !x.Calls[1].Had {
			t.Errorf("site %d: %+v", s.number(), x.Calls)
		}
	}
	if x := alertOf(b.site(1), id); x.Unit != 30001 || x.By != "zhang@3" || x.Text != "塌方" || x.Stage != 0 {
		t.Errorf("%+v", x)
	}
	b.ack(1, id)
	b.advance(2 * time.Second)
	b.wantTakenBy(id, 1, 1, 2, 3)
	before := len(b.escalations)
	b.advance(3 * time.Minute)
	if len(b.escalations) != before {
		t.Errorf("the alert escalated after it was taken: %v", b.escalations[before:])
	}
}

func TestASiteThatCannotBeReachedIsClimbedOver(t *testing.T) {
	b := newSiteChain(t, 3)
	b.setCut(true, 2, 1, 3)
	id := b.raise(3)
	b.advance(80 * time.Second)
	if !b.knows(1, id) || b.knows(2, id) {
		t.Fatal("the province should know of it, and the city cannot")
	}
	b.ack(1, id)
	b.advance(2 * time.Second)
	b.wantTakenBy(id, 1, 1, 3)
	b.setCut(false, 2, 1, 3)
	b.escalations = nil
	b.advance(time.Minute)
	b.wantTakenBy(id, 1, 1, 2, 3)
	if len(b.escalations) != 0 {
		t.Errorf("the city rings for an alert that was taken while it was away: %v", b.escalations)
	}
}

// The city has the alert and is then cut off, so nobody learns what it does about it.
func TestWhoWasAskedAndIsSilentSinceDoesNotEndTheClimb(t *testing.T) {
	b := newSiteChain(t, 3)
	id := b.raise(3)
	b.advance(62 * time.Second)
	b.setCut(true, 2, 1, 3)
	b.advance(100 * time.Second)
	if b.knows(1, id) {
		t.Error("the county asked the province before the city's time was up")
	}
	b.advance(30 * time.Second)
	if !b.knows(1, id) {
		t.Fatal("the province is not asked")
	}
	b.ack(2, id) // both take it without knowing of each other
	b.now += 5000
	b.ack(1, id)
	b.setCut(false, 2, 1, 3)
	b.advance(5 * time.Second)
	b.wantTakenBy(id, 2, 1, 2, 3)
}

// Only the link between city and province fails. The county asks the province, and the city learns who took
// the alert.
func TestACutBetweenTwoSitesAboveIsGoneAround(t *testing.T) {
	b := newSiteChain(t, 3)
	b.setCut(true, 2, 1)
	id := b.raise(3)
	b.advance(175 * time.Second)
	if b.knows(1, id) {
		t.Error("the county asked the province before the city's time was up")
	}
	b.advance(10 * time.Second)
	if !b.knows(1, id) {
		t.Fatalf("the province is not asked: %v", callsOf(alertOf(b.site(3), id)))
	}
	b.ack(1, id)
	b.advance(3 * time.Second)
	b.wantTakenBy(id, 1, 1, 2, 3)
}

func TestAnAlertThatIsTakenJustAsItClimbsRingsNowhereAbove(t *testing.T) {
	b := newSiteChain(t, 3)
	id := b.raise(3)
	b.advance(59 * time.Second)
	b.setCut(true, 3, 1, 2)
	b.advance(time.Second) // the op to the city is stored, but not sent yet
	b.ack(3, id)
	b.setCut(false, 3, 1, 2)
	b.escalations = nil
	b.advance(3 * time.Minute)
	b.wantTakenBy(id, 3, 2, 3)
	if len(b.escalations) != 0 {
		t.Errorf("%v", b.escalations)
	}
}

// A parent site that shares the group gets the alert from there, and escalates it in its own time.
func TestASiteAboveThatSharesTheGroupCarriesTheAlertOn(t *testing.T) {
	b := newSiteChain(t, 3)
	share(b.site(3), 2)
	b.advance(2 * time.Second)
	id := b.raise(3)
	b.advance(50 * time.Second)
	if !b.knows(2, id) || b.knows(1, id) {
		t.Fatal("only the site that shares the group should have the alert yet")
	}
	b.advance(20 * time.Second)
	if !b.knows(1, id) {
		t.Fatal("the province is not asked")
	}
	b.ack(1, id)
	b.advance(2 * time.Second)
	b.wantTakenBy(id, 1, 1, 2, 3)
}

// The middle site shares its group with both others. An alert from below doesn't get to the top through the group.
func TestASiteAboveThatSharesTheGroupButLacksTheAlertIsAsked(t *testing.T) {
	for _, enrolled := range []bool{false, true} {
		for taker := fusion.Site(1); taker <= 3; taker++ {
			b := newSiteChain(t, 3)
			if !enrolled {
				b.sites[0], b.sites[2] = federated(t, 1, 2), federated(t, 3, 2)
				b.site(3).do(command.SitePlaceSet, state.SitePlace{Parent: 2})
			}
			b.setCut(true, 3, 1)
			share(b.site(2), 1, 3)
			b.now += 60_000
			b.advance(3 * time.Second)
			b.site(3).now = b.now - 1000
			id := b.site(3).do(command.AlertRaise, state.Alert{Unit: 30001, Group: 20100, Text: "塌方"})
			b.advance(70 * time.Second)
			if !b.knows(1, id) {
				t.Fatalf("enrolled: %t; the top is not asked: %v", enrolled, callsOf(alertOf(b.site(2), id)))
			}
			b.ack(taker, id)
			b.advance(3 * time.Second)
			b.wantTakenBy(id, taker, 1, 2, 3)
		}
	}
}

func TestAnAlertThatIsDeclaredRealGoesAtOnceAsFarAsTheMarkedOneHadClimbed(t *testing.T) {
	for _, climbed := range []fusion.Site{2, 1} {
		b := newSiteChain(t, 3)
		b.setCut(true, 3, 1)
		b.site(3).do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
		b.now = b.site(3).now + 1000
		marked := b.raiseMarked(3, "防汛")
		b.advance(time.Duration(3-climbed) * 65 * time.Second)
		b.site(3).now = b.now - 1000
		actual := b.site(3).do(command.AlertReal, state.IDKey{ID: marked})
		b.advance(3 * time.Second)
		if b.knows(1, actual) != (climbed == 1) || !b.knows(2, actual) {
			t.Fatalf("the marked alert was at site %d; the real one is at the top: %t", climbed, b.knows(1, actual))
		}
		old, next := alertOf(b.site(climbed), marked), alertOf(b.site(climbed), actual)
		if old.State != state.AlertCleared || next.State != state.AlertRaised || next.Exercise != "" {
			t.Errorf("site %d has %+v and %+v", climbed, old, next)
		}
		b.ack(climbed, actual)
		b.advance(3 * time.Second)
		b.wantTakenBy(actual, climbed, 2, 3)
	}
}

func TestAnAlertThatClimbsBehindACutKeepsItsGroup(t *testing.T) {
	for name, meanwhile := range map[string]func(*siteChain, fusion.ID){
		"nobody takes it": func(*siteChain, fusion.ID) {},
		"it is taken":     func(b *siteChain, id fusion.ID) { b.ack(3, id) }, // its group's op is now the later one
	} {
		t.Run(name, func(t *testing.T) {
			b := newSiteChain(t, 3)
			share(b.site(3), 2)
			b.advance(2 * time.Second)
			b.setCut(true, 3, 1, 2)
			id := b.raise(3)
			b.advance(70 * time.Second)
			meanwhile(b, id)
			b.setCut(false, 3, 1, 2)
			b.advance(3 * time.Second)
			home, above := alertOf(b.site(3), id), alertOf(b.site(2), id)
			if above.Group != home.Group || above.State != home.State || len(home.Calls) == 0 || !home.Calls[0].Had {
				t.Errorf("above: %+v, at home: %+v", above, home)
			}
		})
	}
}

// The province doesn't know the county, so the city speaks for it.
func TestASiteSpeaksForThoseBelowItThatAreNotKnownAbove(t *testing.T) {
	b := newSiteChain(t, 3)
	b.setCut(true, 3, 1)
	b.site(1).do(command.PeerCut, state.PeerKey{Site: 3})
	id := b.raise(3)
	b.advance(130 * time.Second)
	if b.knows(1, id) {
		t.Error("the province accepted an alert of a site that it has cut out")
	}
	// The city may raise alerts for a unit of an unknown site (9) and for its own, but not for the
	// province's. The payloads have the CBOR keys of unitOp and AlertOp.
	for _, x := range []struct {
		unit     fusion.Number
		accepted bool
	}{{90001, true}, {10002, false}, {20002, true}} {
		alert := fusion.ID{9, byte(x.unit >> 8), byte(x.unit)}
		for i, o := range []op.Op{
			{Type: op.UnitDefined, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: x.unit, 2: "乡镇值班", 3: "person"}))},
			{Type: op.AlertChanged, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: alert, 2: x.unit, 3: "li@9", 4: 0, 8: startTime}))},
		} {
			o.ID, o.Origin, o.Incarnation, o.Version = fusion.ID{8, byte(i), byte(x.unit >> 8), byte(x.unit)}, 2, 1<<32|2, 1
			o.Audience = []op.Sequence{{Site: 1, Seq: uint64(1000+i) + uint64(x.unit)}}
			b.site(1).take(2, must[[]byte](t)(op.Seal(&o, siteKey(2))))
		}
		if _, err := b.site(1).view().Alert(alert); (err == nil) != x.accepted {
			t.Errorf("an alert of %s by site 2: %v", x.unit, err)
		}
	}
}

// Links fail and return while an alert climbs, and anybody may take it. At the end, all sites that have the
// alert name the same person; if nobody took it, all were asked.
func TestAnAlertComesToTheSameEverywhereWhateverIsCut(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		b := newSiteChain(t, 3)
		b.step = 5 * time.Second
		id := b.raise(3)
		for range rapid.IntRange(1, 6).Draw(rt, "turns") {
			x := fusion.Site(rapid.IntRange(1, 3).Draw(rt, "site"))
			b.setCut(rapid.Bool().Draw(rt, "cut"), x, x%3+1)
			b.advance(time.Duration(rapid.IntRange(1, 60).Draw(rt, "seconds")) * time.Second)
			if who := fusion.Site(rapid.IntRange(1, 9).Draw(rt, "who")); who <= 3 && b.knows(who, id) {
				b.ack(who, id)
			}
		}
		b.setCut(false, 1, 2, 3)
		b.setCut(false, 2, 3)
		b.advance(200 * time.Second)
		first := alertOf(b.site(3), id)
		for n := fusion.Site(1); n <= 3; n++ {
			if !b.knows(n, id) {
				if first.State == state.AlertRaised {
					rt.Fatalf("nobody takes it, and site %d is not asked: %v", n, callsOf(first))
				}
				continue
			}
			x := alertOf(b.site(n), id)
			if x.State != first.State || x.AckedAt != first.AckedAt {
				rt.Fatalf("site %d: %s at %d, at home %s at %d", n, x.State, x.AckedAt, first.State, first.AckedAt)
			}
		}
	})
}
