package api

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// fillFromFew gives each number and text of an object one of a few values, so that they often match the caller's.
func fillFromFew(v reflect.Value, r *rand.Rand, depth int) {
	switch {
	case !v.CanSet() || depth > 3:
	case v.Type() == reflect.TypeFor[fusion.Number]():
		v.SetUint(10001 + r.Uint64N(12))
	case v.Kind() == reflect.String:
		v.SetString([]string{"", "alice", "bob"}[r.IntN(3)])
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillFromFew(v.Index(0), r, depth+1)
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fillFromFew(field, r, depth+1)
		}
	}
}

func TestAnEventWakesEverybodyWhoMaySeeIt(t *testing.T) {
	rules, record := declared().eventRules, rulebook.Current.View(kv.NewMemory())
	alice := &visibility{Actor: &dispatch.Actor{User: state.User{Name: "alice"}, Unit: state.Unit{Number: 10001}},
		Groups: map[fusion.Number]bool{10002: true}, Helped: []fusion.Number{10003}, Former: []state.FormerMember{{Group: 10004}}}
	topics := append(topicsOf(alice), topic{user: "alice"}, topic{class: allClients}, topic{class: fullClients})
	for name, example := range rulebook.Current.EventObjects() {
		r := rand.New(rand.NewPCG(1, 0))
		for i := range 200 {
			object := reflect.New(reflect.TypeOf(example)).Elem()
			fillFromFew(object, r, 0)
			e := state.Event{Type: name, Data: object.Interface(), Gone: i == 0}
			seen, _ := rules.seen(alice, record, e)
			_, ordered := ownOrderEvent(alice, e)
			woken := slices.ContainsFunc(rules.audience(record, e), func(x topic) bool { return slices.Contains(topics, x) })
			if (seen || ordered) && !woken {
				t.Fatalf("alice may see %+v, and isn't woken", e)
			}
		}
	}
}

func TestAnEventWakesNobodyElse(t *testing.T) {
	s := newSubscriptions()
	var conns []*conn
	for n := range fusion.Number(3) {
		c := &conn{caller: &caller{Actor: dispatch.Actor{Unit: state.Unit{Number: 10001 + n}}}, events: newEventFeed(0)}
		s.add(c)
		s.sleep(c, &visibility{Actor: &c.caller.Actor}, 0)
		conns = append(conns, c)
	}
	s.dispatch([]state.Event{{Seq: 1}, {Seq: 2}}, [][]topic{nil, numberTopics(10002)}, nil)
	if len(s.awake) != 1 || !s.awake[conns[1]] || conns[1].events.after != 1 {
		t.Errorf("%d are awake; the second goes on after event %d", len(s.awake), conns[1].events.after)
	}
	for _, c := range conns {
		s.remove(c)
	}
	if len(s.byTopic)+len(s.awake) != 0 {
		t.Errorf("left: %v", s.byTopic)
	}
}

func TestAPhoneBeyondAFullListGetsTheOrderAndItsEnd(t *testing.T) {
	phoneIn := func(group fusion.Number) *visibility {
		c := &dispatch.Actor{Unit: state.Unit{Number: 10001}, Phone: fusion.ID{1}}
		return &visibility{Actor: c, Groups: map[fusion.Number]bool{group: true}}
	}
	order := state.RollCall{ID: fusion.ID{1}, Message: fusion.ID{2}, Order: "撤离", By: "chief", Group: 10002,
		Called: make([]state.RollEntry, state.MaxOrdered)}
	gets := func(f *eventFeed, group fusion.Number) bool {
		return f.ownOrderFrame(phoneIn(group), state.Event{Type: "roll_call", Data: order}) != nil
	}
	member := newEventFeed(0)
	if topics, _ := objectAudience(nil, order); !slices.Contains(topics, topic{number: 10002}) {
		t.Error("the group isn't woken")
	}
	if !gets(member, 10002) || gets(member, 10002) || gets(newEventFeed(0), 10003) {
		t.Error("the order must go to members only, and once")
	}
	leaver := phoneIn(10003)
	leaver.Former = []state.FormerMember{{Group: 10002, Left: 1}}
	if _, is := leaver.OwnOrder(order); !is {
		t.Error("the order must follow a member who has left")
	}
	if order.End = 1; !gets(member, 10002) || gets(newEventFeed(0), 10002) {
		t.Error("its end must go only to those who have it")
	}
}
