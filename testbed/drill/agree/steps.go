package agree

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
)

// errNotNow says that a step finds nothing to do, so another one is drawn.
var errNotNow = errors.New("not possible now")

type step = func(context.Context) error

// deeds lists what people do, each as often as its weight says.
func (n *night) deeds() (all []step) {
	for _, d := range []struct {
		weight int
		do     step
	}{
		{4, n.press}, {2, n.write(plea, false)}, {2, n.write(plea, true)}, {2, n.write(text, false)},
		{1, n.write(said, true)}, {1, n.needSupport}, {1, n.report(casualties)}, {1, n.report(report)}, {3, n.callSafe},
		{10, n.takeOne}, {5, n.passOne}, {4, n.endOne}, {3, n.endTwice}, {2, n.changeShift},
		{1, n.giveOrder}, {3, n.answerOrder}, {2, n.callOrderOff},
	} {
		all = append(all, slices.Repeat([]step{d.do}, d.weight)...)
	}
	return all
}

func (n *night) newSubject(home int) *subject {
	s := &subject{mark: fmt.Sprintf("zq%03d", len(n.subjects)), home: home}
	n.subjects = append(n.subjects, s)
	return s
}

// words makes a text that no other step has.
func (n *night) words(s *subject, text string) string {
	n.serial++
	return fmt.Sprintf("%s %s-%03d", text, s.mark, n.serial)
}

// choose draws a subject and a site that fit. While the link is cut, each subject is worked on at one site only, since
// the rules leave open which of two takers counts.
func (n *night) choose(fits func(s *subject, at int) bool) (*subject, int) {
	for _, i := range n.rand.Perm(2 * len(n.subjects)) {
		if s, at := n.subjects[i/2], i%2; !s.spoiled && !s.workedAt[1-at] && n.playsAt(at) && fits(s, at) {
			s.workedAt[at] = n.isCut
			return s, at
		}
	}
	return nil, 0
}

// playsAt keeps the few steps without a quorum at the site that has lost it.
func (n *night) playsAt(at int) bool { return at == county || !n.lacksQuorum }

// maxParts keeps a matter so small that its row and its alerts quote all of it.
const maxParts = 5

func (n *night) choosePerson(fits func(*subject) bool) *subject {
	s, _ := n.choose(func(s *subject, at int) bool {
		return s.person != nil && at == s.home && len(s.matters[at].parts) < maxParts && fits(s)
	})
	return s
}

func (n *night) anyDesk(at int) *user { return n.places[at].desks[n.rand.IntN(2)] }

func (n *night) press(ctx context.Context) error {
	s := n.choosePerson(func(*subject) bool { return true })
	if s == nil {
		return errNotNow
	}
	words := n.words(s, "屋顶")
	n.note(s, "presses SOS: %s", words)
	n.come(s, sos, words, false)
	return n.post(ctx, s.person, "/alerts", wire.AlertRequest{Text: words}, nil)
}

func (n *night) write(kind string, inGroup bool) step {
	return func(ctx context.Context) error {
		s := n.choosePerson(func(s *subject) bool { return !inGroup || s.home == township })
		if s == nil {
			return errNotNow
		}
		to := n.places[s.home].position()
		if inGroup {
			to = sharedGroup()
		}
		words := n.words(s, map[string]string{plea: "三人被困，请求救援", text: "我不走", said: "在学校旁边"}[kind])
		n.note(s, "writes to %s: %s", to, words)
		n.come(s, kind, words, inGroup)
		message := wire.MessageRequest{To: []fusion.Number{to}, Text: words, Precedence: fusion.Routine}
		return n.post(ctx, s.person, "/messages", message, nil)
	}
}

// needsSupport is how an alert words that status.
const needsSupport = "需要支援"

func (n *night) needSupport(ctx context.Context) error {
	s := n.choosePerson(func(s *subject) bool {
		return !s.matters[s.home].has(func(p part) bool { return p.kind == support })
	})
	if s == nil {
		return errNotNow
	}
	n.note(s, "needs support")
	n.come(s, support, needsSupport, false)
	status := wire.PersonStatusRequest{Activity: state.NeedsSupport}
	return n.call(ctx, s.person, http.MethodPut, "/me/status", status, nil)
}

func (n *night) report(kind string) step {
	return func(ctx context.Context) error {
		at := min(n.rand.IntN(4), township)
		if !n.playsAt(at) {
			at = county
		}
		s := n.newSubject(at)
		form := state.ReportForm{Kind: "11D01", Title: n.words(s, "后山村")}
		if kind == casualties {
			form.Counts = map[string]int{"missing": 3}
		}
		s.workedAt[s.home] = n.isCut
		n.note(s, "is reported at %s, with %v", n.places[s.home].name, form.Counts)
		n.come(s, kind, form.Title, false)
		return n.post(ctx, n.places[s.home].reporter, "/field-reports", wire.FieldReportRequest{Form: form}, nil)
	}
}

func (n *night) callSafe(ctx context.Context) error {
	s := n.choosePerson(func(s *subject) bool {
		return n.hasMatters && s.matters[s.home].isLive() && !s.matters[s.home].safe
	})
	if s == nil {
		return errNotNow
	}
	n.note(s, "is safe")
	n.saySafe(s)
	path, _ := n.pathOf(s, s.home)
	return n.post(ctx, s.person, path+"/safe", struct{}{}, nil)
}

func (n *night) takeOne(ctx context.Context) error {
	s, at := n.choose(func(s *subject, at int) bool {
		m := &s.matters[at]
		return m.awaitsReader() || m.has(func(p part) bool { return p.sounds || (p.unread && p.kind != said) })
	})
	if s == nil {
		return errNotNow
	}
	by := n.anyDesk(at)
	oldRoutes := n.choosesOldRoutes(s, by)
	n.note(s, "is taken by %s (old routes: %t)", by.name, oldRoutes)
	n.take(s, by)
	return n.sendTaking(ctx, s, by, oldRoutes)
}

func isTaken(s *subject, at int) bool { return s.matters[at].isLive() && !s.matters[at].sounds() }

func (n *night) passOne(ctx context.Context) error {
	s, at := n.choose(func(s *subject, at int) bool { return n.hasMatters && isTaken(s, at) })
	if s == nil {
		return errNotNow
	}
	by, to := n.anyDesk(at), n.anyDesk(at)
	n.note(s, "is passed to %s", to.name)
	n.pass(s, to)
	path, _ := n.pathOf(s, at)
	return n.post(ctx, by, path+"/pass", wire.MatterPassing{To: to.name}, nil)
}

func (n *night) endOne(ctx context.Context) error {
	s, at := n.choose(func(s *subject, at int) bool { return s.matters[at].isLive() })
	if s == nil {
		return errNotNow
	}
	e := ending{n.anyDesk(at), n.words(s, "已救出")}
	oldRoutes := n.choosesOldRoutes(s, e.by)
	n.note(s, "is ended by %s (old routes: %t)", e.by.name, oldRoutes)
	n.end(s, e)
	return n.sendEnding(ctx, s, e, oldRoutes)
}

// endTwice has two dispatchers end a matter at the same moment, at one site or at both.
func (n *night) endTwice(ctx context.Context) error {
	s, at := n.choose(isTaken)
	if s == nil {
		return errNotNow
	}
	desks := n.places[at].desks
	if n.rand.IntN(2) == 0 && !n.isCut && isTaken(s, 1-at) {
		desks[1] = n.anyDesk(1 - at)
	}
	endings := []ending{{desks[0], n.words(s, "误按")}, {desks[1], n.words(s, "已送医")}}
	done := make(chan error)
	for _, e := range endings {
		oldRoutes := n.choosesOldRoutes(s, e.by)
		n.note(s, "is ended by %s and another at once (old routes: %t)", e.by.name, oldRoutes)
		go func() { done <- n.sendEnding(ctx, s, e, oldRoutes) }()
	}
	err := errors.Join(<-done, <-done)
	n.end(s, endings...)
	return err
}

func (n *night) changeShift(ctx context.Context) error {
	if n.isCut {
		return errNotNow
	}
	desks := &n.places[n.rand.IntN(2)].desks
	desks[0], desks[1] = desks[1], desks[0]
	n.note(nil, "%s hands over to %s", desks[1].name, desks[0].name)
	n.handOver(desks[1], desks[0])
	// A site frees the seat of somebody who has no page open, so the leaver sits down once more.
	return errors.Join(n.sitDown(ctx, desks[1]), n.sitDown(ctx, desks[0]))
}

// giveOrder has the county order the shared group, one order at a time.
func (n *night) giveOrder(ctx context.Context) error {
	if n.isCut || slices.ContainsFunc(n.subjects, func(s *subject) bool { return s.order[county] != nil }) {
		return errNotNow
	}
	s := n.newSubject(county)
	for at, p := range n.places {
		s.order[at] = &account{answered: map[*user]bool{}}
		for _, u := range p.villagers {
			s.order[at].answered[u], s.order[county].answered[u] = false, false
		}
	}
	n.note(s, "is ordered")
	body := map[string]any{"group": sharedGroup(), "text": n.words(s, "立即撤离")}
	return n.post(ctx, n.places[county].desks[0], "/orders", body, nil)
}

func (n *night) answerOrder(ctx context.Context) error {
	s, at := n.choose(func(s *subject, at int) bool { return s.order[at] != nil && !s.order[at].undelivered })
	if s == nil {
		return errNotNow
	}
	people := n.places[at].villagers
	u := people[n.rand.IntN(len(people))] // maybe for the second time
	n.note(s, "is confirmed by %s", u.name)
	n.confirm(s, u)
	return n.post(ctx, u, "/orders/"+n.seen[at].orderOf(s).ID.String()+"/reached", struct{}{}, nil)
}

func (n *night) callOrderOff(ctx context.Context) error {
	s, _ := n.choose(func(s *subject, at int) bool {
		return at == county && s.order[at] != nil && !s.order[at].undelivered
	})
	if s == nil {
		return errNotNow
	}
	n.note(s, "is called off")
	n.callOff(s)
	return n.post(ctx, n.anyDesk(county), "/orders/"+n.seen[county].orderOf(s).ID.String()+"/call-off", struct{}{}, nil)
}

// fault lasts for some steps.
type fault struct {
	name       string
	begin, end step
}

func (n *night) faults() []fault {
	wire, above := n.sites.Links[harness.TieName], n.places[county]
	cut := func(context.Context) error { wire.Cut(); n.isCut = true; return nil }
	heal := func(context.Context) error { wire.Heal(); n.heal(); return nil }
	reshape := func(s link.Shape) step { return func(context.Context) error { wire.Reshape(s, s); return nil } }
	restart := func(p *place) step {
		return func(ctx context.Context) error { p.node.Kill(); return p.node.Up(ctx) }
	}
	// The link is cut too, so that the model knows what the last node can have heard.
	loseQuorum := func(ctx context.Context) error {
		for _, node := range above.Others(above.node) {
			node.Kill()
		}
		n.lacksQuorum = true
		return cut(ctx)
	}
	regainQuorum := func(ctx context.Context) error {
		others := above.Others(above.node)
		n.lacksQuorum = false
		return errors.Join(others[0].Up(ctx), others[1].Up(ctx), heal(ctx))
	}
	return []fault{
		{"a cut", cut, heal},
		{"a thin link", reshape(link.Shape{Rate: 32_000, Delay: 300 * time.Millisecond}), reshape(link.Shape{})},
		{"restarts", restart(n.places[township]), restart(above)},
		{"a lost quorum", loseQuorum, regainQuorum},
	}
}
