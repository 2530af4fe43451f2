package inbox_test

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const (
	team, others       fusion.Number = 11001, 11002
	person, mate, dora fusion.Number = 12001, 12002, 12004
)

var errFull = fusion.E(fusion.Full, "disk_full", "the disk is full")

// site is a record in memory, with a node's services.
type site struct {
	*memstate.Record
	t        *testing.T
	service  *inbox.Service
	alerting *dispatch.Alerts
	ids      atomic.Uint64
	ahead    time.Duration // of the node's clock
	jumps    clock.Jumps
	refused  map[command.Type]bool // by a full disk
	kept     []state.Alert
	changed  chan struct{}
}

func (s *site) View(f func(*state.View) error) error {
	return s.Record.View(func(v *state.View) error {
		v.Jumps = s.jumps
		return f(v)
	})
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSite(t *testing.T) *site {
	s := &site{Record: must(memstate.New()), t: t, changed: make(chan struct{}, 1)}
	for n, name := range map[fusion.Number]string{person: "甲", mate: "乙", dora: "值班"} {
		s.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PersonUnit})
	}
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "dora", Unit: dora, Roles: []fusion.Role{fusion.Dispatcher}},
		Secret: &state.UserSecret{Name: "dora", Password: "$argon2id$1"}})
	s.do(command.GroupSet, state.Group{Number: team, Name: "一组", Kind: state.TalkGroup})
	s.do(command.GroupSet, state.Group{Number: others, Name: "二组", Kind: state.TalkGroup})
	s.do(command.MemberSet, state.Member{Group: team, Unit: person, Talk: true})
	s.restart()
	return s
}

// restart forgets all but the record.
func (s *site) restart() {
	now := func() time.Time { return time.Now().Add(s.ahead) }
	services := dispatch.New(dispatch.Deps{Record: s, NewID: s.newID, Now: now, Sound: func(state.Alert) {},
		Stamp: func() (uint64, int64) { return uint64(time.Now().UnixMilli()) << 16, time.Now().UnixMilli() }})
	s.alerting = services.Alerts
	s.service = inbox.New(inbox.Deps{Dispatch: services, NewID: s.newID, Now: now})
}

func (s *site) newID() (id fusion.ID) {
	binary.BigEndian.PutUint64(id[8:], s.ids.Add(1))
	return id.Derive("test")
}

func (s *site) ProposeOrHold(ctx context.Context, c command.Command) (state.Result, bool, error) {
	if s.refused[c.Type] {
		return state.Result{}, false, errFull
	}
	defer jobs.Poke(s.changed)
	return s.Record.ProposeOrHold(ctx, c)
}

func (s *site) Propose(ctx context.Context, c command.Command) (state.Result, error) {
	res, _, err := s.ProposeOrHold(ctx, c)
	return res, err
}

func (s *site) Next(ctx context.Context, after uint64) ([]state.Event, error) {
	for {
		events, err := state.Look(s, func(v *state.View) ([]state.Event, error) { return v.Events(after, 100) })
		if len(events) > 0 || err != nil {
			return events, err
		}
		select {
		case <-s.changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (s *site) doAs(id fusion.ID, t command.Type, payload any) fusion.ID {
	s.t.Helper()
	if err := must(s.Propose(s.t.Context(), must(s.Command(t, id, "dora", payload)))).Err(); err != nil {
		s.t.Fatal(err)
	}
	return id
}

func (s *site) do(t command.Type, payload any) fusion.ID {
	s.t.Helper()
	return s.doAs(s.newID(), t, payload)
}

func (s *site) post(to fusion.Number, text string, level fusion.Precedence, sign bool) fusion.ID {
	return s.do(command.MessagePost, state.Message{From: dora, To: []fusion.Number{to}, Text: text, Precedence: level, Sign: sign})
}

// list begins a roll-call, or an order without its message.
func (s *site) list(group, unit fusion.Number, text string) fusion.ID {
	id := s.newID()
	return s.doAs(id, command.RollCallSet, state.RollCall{ID: id, Group: group, Lines: 1, Order: text,
		Start: state.MillisOf(time.Now()), Called: []state.RollEntry{{Unit: unit, State: state.RollWaiting}}})
}

func (s *site) order(group, unit fusion.Number, text string) fusion.ID {
	id := s.list(group, unit, text)
	s.doAs(state.OrderMessageID(id), command.MessagePost,
		state.Message{From: dora, To: []fusion.Number{group}, Text: text, Sign: true, Precedence: fusion.Flash})
	return id
}

func (s *site) alerts() []state.Alert { return must(state.Look(s, (*state.View).OpenAlerts)) }

func (s *site) written() []state.Message {
	list, _ := state.Find(s, (*state.View).Messages, state.MessageFilter{With: person})
	return dispatch.Filter(list, func(m state.Message) bool { return m.From == person })
}

func actorOf(v *state.View) (*dispatch.Actor, error) {
	return dispatch.ForUnit(v, person, "device 7", fusion.ID{7}, "")
}

// device is the person's.
type device struct {
	*inbox.Inbox
	inbox.Device
	site *site
}

func (s *site) attach(d inbox.Device) device {
	d.Keep = func(_, _ string, alert func() state.Alert) { s.kept = append(s.kept, alert()) }
	return device{s.service.Attach(s.service.As(actorOf), d), d, s}
}

// receive returns the new texts that the device shows.
func (d device) receive() (texts []string) {
	for _, l := range d.Show(must(d.Waiting())...) {
		d.Arrived(l.ID)
		texts = append(texts, d.Render(l.Item, "", state.MillisOf(time.Now().Add(d.site.ahead))))
	}
	return texts
}

func (d device) item(text string) (_ inbox.Item, open bool) {
	for _, it := range must(d.Open()) {
		if it.Text == text {
			return it, true
		}
	}
	return inbox.Item{}, false
}

func (d device) say(text string, to ...fusion.Number) inbox.Outcome {
	o, _ := d.Say(d.site.t.Context(), inbox.Incoming{Text: text, To: to, Sent: d.Sent(), AlertGroup: team})
	return o
}

// confirm confirms an item in the way that the device's kind allows.
func (d device) confirm(text string) {
	it, _ := d.item(text)
	switch d.Proof {
	case inbox.ByButton:
		if err := d.Mark(d.site.t.Context(), it, state.Signed); err != nil {
			d.site.t.Fatal(err)
		}
	case inbox.ByArrival:
		d.say("好的", team)
	default:
		d.say("收到 " + it.Code())
	}
}

func has(texts []string, words ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
	})
}

func answers(o inbox.Outcome) (texts []string) {
	for _, a := range o.Answers {
		texts = append(texts, a.Text)
	}
	return texts
}
