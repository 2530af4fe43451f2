package api

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// subscriptions finds the connections that something concerns. See "Subscriptions" in DESIGN.md.
type subscriptions struct {
	mu         sync.Mutex
	byTopic    map[topic]map[*conn]bool
	awake      map[*conn]bool // these read every event
	dispatched uint64         // the last event whose audience was woken
}

// subscribed is one connection's part of the subscriptions, whose lock guards it.
type subscribed struct {
	topics     []topic
	visibility *visibility // the source of its number topics
}

func newSubscriptions() *subscriptions {
	return &subscriptions{byTopic: make(map[topic]map[*conn]bool), awake: make(map[*conn]bool)}
}

// beginAfter counts the events from before the node's start as dispatched, so that returning clients may read them.
func (s *subscriptions) beginAfter(seq uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dispatched = seq
}

func (s *subscriptions) add(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awake[c] = true
	s.link(c, topic{class: allClients}, topic{user: c.caller.User.Name})
	if !c.events.ownOnly {
		s.link(c, topic{class: fullClients})
	}
}

func (s *subscriptions) remove(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.awake, c)
	s.unlink(c, func(topic) bool { return true })
}

// follow begins or ends one subscription.
func (s *subscriptions) follow(c *conn, t topic, on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if on {
		s.link(c, t)
	} else {
		s.unlink(c, func(old topic) bool { return old == t })
	}
}

func (s *subscriptions) link(c *conn, topics ...topic) {
	for _, t := range topics {
		if s.byTopic[t] == nil {
			s.byTopic[t] = make(map[*conn]bool)
		}
		if !s.byTopic[t][c] {
			s.byTopic[t][c], c.subscribed.topics = true, append(c.subscribed.topics, t)
		}
	}
}

func (s *subscriptions) unlink(c *conn, ends func(topic) bool) {
	c.subscribed.topics = slices.DeleteFunc(c.subscribed.topics, func(t topic) bool {
		if !ends(t) {
			return false
		}
		if delete(s.byTopic[t], c); len(s.byTopic[t]) == 0 {
			delete(s.byTopic, t)
		}
		return true
	})
}

func (s *subscriptions) of(t topic) []*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.byTopic[t]))
}

// ofParties lists the connections of a user and the subscribers of some numbers, each once. It adds those that are
// awake, since their topics may be outdated.
func (s *subscriptions) ofParties(user string, numbers ...fusion.Number) []*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := maps.Collect(maps.All(s.awake)) // a clone would be as large as the map has ever been
	maps.Copy(found, s.byTopic[topic{user: user}])
	for _, n := range numbers {
		maps.Copy(found, s.byTopic[topic{number: n}])
	}
	return slices.Collect(maps.Keys(found))
}

// dispatch wakes each event's audience. The connections in rechecked read all the events, since their rights may
// have changed.
func (s *subscriptions) dispatch(events []state.Event, audiences [][]topic, rechecked map[*conn]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wake(rechecked, s.dispatched)
	woken := make(map[topic]bool)
	for i, e := range events {
		for _, t := range audiences[i] {
			if !woken[t] {
				woken[t] = true
				s.wake(s.byTopic[t], s.dispatched)
			}
		}
		s.dispatched = e.Seq
	}
	onlyFixes := !slices.ContainsFunc(events, func(e state.Event) bool { return e.Type != "fix" })
	for c := range s.awake {
		c.events.poke(onlyFixes)
	}
}

func (s *subscriptions) wake(conns map[*conn]bool, after uint64) {
	for c := range conns {
		if connected := len(c.subscribed.topics) > 0; connected && !s.awake[c] {
			s.awake[c] = true
			c.events.skipTo(after)
		}
	}
}

// progress returns the last dispatched event. A connection that isn't awake has sent all that it may up to there.
func (s *subscriptions) progress(c *conn) (dispatched uint64, awake bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dispatched, s.awake[c]
}

// sleep lets a connection wait for its topics, after it has sent all events up to dispatched. If there have been
// more since, it stays awake: they may have changed its rights.
func (s *subscriptions) sleep(c *conn, vis *visibility, dispatched uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if vis.IsStaff() || dispatched != s.dispatched {
		return
	}
	if c.subscribed.visibility != vis {
		c.subscribed.visibility = vis
		s.unlink(c, func(t topic) bool { return t.number != 0 })
		s.link(c, topicsOf(vis)...)
	}
	delete(s.awake, c)
}

// topic is something that connections subscribe to. One member is set.
type topic struct {
	number fusion.Number // what concerns a unit or a group
	user   string
	talk   fusion.Talk // the brief state of a conversation
	class  clientClass
}

// clientClass is a topic that many connections share.
type clientClass uint8

const (
	allClients  clientClass = iota + 1
	fullClients             // they didn't ask for only their own concerns, so they hear of all units
)

func numberTopics(numbers ...fusion.Number) []topic {
	list := make([]topic, len(numbers))
	for i, n := range numbers {
		list[i].number = n
	}
	return list
}

// topicsOf lists the numbers through which a caller who isn't staff may see events.
func topicsOf(vis *visibility) []topic {
	numbers := slices.Concat([]fusion.Number{vis.Unit.Number}, vis.Formerly, vis.Helped, vis.WarnedBy)
	numbers = slices.AppendSeq(numbers, maps.Keys(vis.Groups))
	for _, f := range vis.Former {
		numbers = append(numbers, f.Group)
	}
	return numberTopics(numbers...)
}

// audience returns topics that include everybody but staff who may see an event. They may include more, since each
// connection still applies the event's rule.
func (rules eventRules) audience(v *state.View, e state.Event) []topic {
	if unit, is := directoryUnit(e); is {
		return []topic{{number: unit}, {class: fullClients}}
	}
	rule := rules[e.Type]
	if topics, known := objectAudience(v, e.Data); known && !e.Gone {
		return topics
	}
	if rule.staffOnly && (!e.Gone || onlyForStaff(rule.deletion)) {
		return nil
	}
	return []topic{{class: allClients}}
}

// onlyForStaff reports whether a rule that looks only at rights and devices admits nobody without a right.
func onlyForStaff(may func(*dispatch.Actor) bool) bool {
	return !may(&dispatch.Actor{}) && !may(&dispatch.Actor{Phone: fusion.ID{1}})
}

// directoryUnit returns the unit of an event about a unit, its membership or its deleted contact.
func directoryUnit(e state.Event) (unit fusion.Number, is bool) {
	if e.Type != "unit" && e.Type != "member" && (e.Type != "contact" || !e.Gone) {
		return 0, false
	}
	return lastNumberOf(e.Key), true
}

// lastNumberOf reads the number at the end of an event's key, or returns 0.
func lastNumberOf(key string) fusion.Number {
	n, _ := strconv.ParseUint(key[strings.LastIndexByte(key, '/')+1:], 10, 32)
	return fusion.Number(n)
}

// objectAudience knows the events that come by the thousand.
func objectAudience(v *state.View, object any) (topics []topic, known bool) {
	switch x := object.(type) {
	case state.Fix:
		return numberTopics(x.Unit), true
	case state.PersonStatus:
		return numberTopics(x.Unit), true
	case state.Contact:
		return numberTopics(x.Unit), true
	case state.Report:
		return numberTopics(x.Unit), true
	case state.Signoff:
		return numberTopics(x.Signers...), true
	case state.Group:
		return numberTopics(x.Number), true
	case state.Alert:
		return numberTopics(x.Unit, x.Group), true
	case state.Burst:
		return append(numberTopics(x.Groups...), topic{number: x.Talker}), true
	case state.Message:
		return append(numberTopics(x.To...), topic{number: x.From}, topic{user: x.By}), true
	case state.Receipt:
		m, err := v.Message(x.Message)
		return append(numberTopics(x.Recipient, m.From), topic{user: m.By}), err == nil
	case state.Carriage:
		if m, err := v.Message(x.Message); err == nil {
			return objectAudience(v, m)
		}
		if b, err := v.Burst(x.Message); err == nil {
			return objectAudience(v, b)
		}
	case state.CallRecord:
		return append(numberTopics(x.From, x.To, x.Position), topic{user: x.By}), true
	case state.Concerned:
		return numberTopics(x.Units...), len(x.Units) > 0
	case state.RollCall:
		if x.ListIsFull() {
			topics = numberTopics(x.To()...)
		}
		for _, e := range x.Called {
			topics = append(topics, topic{number: e.Unit})
		}
		return topics, true
	case state.User:
		return []topic{{user: x.Name}}, true
	case state.EnrolledPhone:
		return []topic{{user: x.User}}, true
	case state.PhoneInvitation:
		return nil, true
	}
	return nil, false
}
