package server

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/notify/silentphone"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/transports/webpush"
)

// orderDesk runs orders and roll-calls, and reaches phones whose page is silent.
type orderDesk struct {
	*core
	nodes     *siteNodes
	storage   *storage
	people    *people
	speech    *siteSpeech
	telephony *telephony
	equipment *equipment
	warnings  *warningDesk

	rollCalls *order.RollCaller
	giver     *order.Giver
	waker     atomic.Pointer[silentphone.Waker] // nil until it runs
	push      *webpush.Phones                   // nil: no push services
}

// open creates the parts that run roll-calls (点名) and evacuation orders (撤离).
func (s *orderDesk) open() {
	store := order.Store{Record: s.node, NewID: newID, Log: s.log}
	s.rollCalls = order.NewRollCaller(order.RollCallConfig{Node: s.cfg.Node}, order.RollCallDeps{
		Switchboard: s.telephony.calls, NewID: newID, Now: time.Now, Log: s.log, Open: store.Past, Record: store.Save,
		Speaks: s.speech.speaks, HasApp: s.people.hasApp, WroteHere: store.WroteHere, Mobile: s.mobileOf,
		Trunk: s.rollCallTrunk,
	})
	s.giver = order.New(order.Config{Node: s.cfg.Node}, order.Deps{
		Talks: conversations{s.speech.talks, s.people.directory}, // an order may follow its group's creation at once
		NewID: newID, Now: time.Now, Jumps: s.node.Jumps, Log: s.log, Exercise: s.people.directory.RecordedExercise,
		Past: store.Past, Find: store.Find, Record: store.Save, Joined: store.Joined, Members: store.Members,
		Write:      store.Write,
		Telephoned: store.Telephoned, SpareCalls: store.SpareCalls, LeftOut: store.LeftOut, Merged: store.Merged,
		// The leader takes over the orders of a node that has failed.
		Orphan: func(node string) bool { return s.node.InCharge() && !s.nodes.alive(node) },
		UnitOf: store.UnitOf, Partners: store.Partners, Recent: store.Recent, ConfirmLate: store.ConfirmLate,
		Announcer: s, Shared: store.Shared, CallOffWords: store.CallOffWords,
		AtPage:  s.people.atConsole,
		Radios:  s.radiosOf,
		Offline: func(unit fusion.Number) bool { return !s.people.getsTexts(unit) && store.HasAccount(unit) },
	})
}

// Announce implements notify.Announcer by that of the warnings, which is opened after the orders.
func (s *orderDesk) Announce(
	ctx context.Context, id fusion.ID, group fusion.Number, x notify.Speech,
) ([]fusion.Number, error) {
	return s.warnings.gateways.means.Announcer.Announce(ctx, id, group, x)
}

// noteFloor logs a floor event and passes it to the orders, because pressing push-to-talk confirms an order.
func (s *orderDesk) noteFloor(e talk.FloorEvent) {
	s.storage.floorLog.Note(e)
	if s.giver != nil {
		s.giver.Pressed(e)
	}
	if waker := s.waker.Load(); waker != nil { // calls people whose phone's page has gone silent
		waker.NoteFloor(e)
	}
}

func (s *orderDesk) mobileOf(unit fusion.Number) string {
	c, _ := state.Find(s.node, (*state.View).Contact, unit)
	return cmp.Or(c.Mobiles...)
}

// rollCallTrunk names no trunk if none works, since the roll-call would wait for ever.
func (s *orderDesk) rollCallTrunk() (name string, spare int) {
	name, spare = s.telephony.spareTrunk(switchboard.CallRequest{RollCall: true,
		Exercise: s.people.directory.RecordedExercise()})
	if !s.telephony.trunkUp(name) {
		return "", 0
	}
	return name, spare
}

// rollCalls implements api.RollCalls. Stop also ends orders.
type rollCalls struct {
	*order.RollCaller
	orders *order.Giver
}

// Stop implements api.RollCalls.
func (r rollCalls) Stop(id fusion.ID) error {
	err := r.orders.Stop(id)
	isOrder := err == nil || fusion.FaultOf(err) != fusion.NotFound
	if isOrder {
		return err
	}
	return r.RollCaller.Stop(id)
}

// radiosOf lists the radio nets of some groups, at all nodes.
func (s *orderDesk) radiosOf(groups []fusion.Number) (list []state.RollEntry) {
	for _, g := range s.equipment.gateways.All() {
		for _, c := range g.Channels {
			for i, net := range c.Nets {
				if i < len(c.Groups) && slices.Contains(groups, c.Groups[i]) {
					list = append(list, state.RollEntry{Unit: c.Unit, Name: c.Name, Net: net})
				}
			}
		}
	}
	return list
}
