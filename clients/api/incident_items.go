package api

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// gatherItems reads what belongs to an incident. It doesn't read units, since the items name them already.
func gatherItems(v *state.View, x *wire.IncidentInfo) error {
	read := map[state.ItemKind]func(fusion.ID) error{
		state.MessageItem:    func(id fusion.ID) error { return readMessage(v, id, x) },
		state.AlertItem:      reader(v.Alert, &x.Alerts),
		state.CallItem:       reader(v.Call, &x.Calls),
		state.EntryItem:      reader(v.Entry, &x.Entries),
		state.BurstItem:      reader(v.Burst, &x.Bursts),
		state.ConferenceItem: reader(v.Conference, &x.Conferences),
		state.OrderItem:      func(id fusion.ID) error { return readRollCall(v, id, x) },
	}
	// Empty lists must be [] in JSON, not null.
	x.Messages, x.Receipts, x.Alerts, x.Calls = []state.Message{}, []state.Receipt{}, []state.Alert{}, []state.CallRecord{}
	x.RollCalls, x.Entries, x.Bursts, x.Conferences = []state.RollCall{}, []state.Entry{}, []state.Burst{}, []state.Conference{}
	for _, i := range x.Items {
		f, is := read[i.Kind]
		if !is {
			continue
		}
		id, err := fusion.ParseID(i.Key)
		if err == nil {
			err = f(id)
		}
		if err != nil && fusion.FaultOf(err) != fusion.NotFound { // a running call is missing, as is an item deleted by age
			return err
		}
	}
	return nil
}

// reader makes a function that finds an object and adds it to a list.
func reader[T any](find func(fusion.ID) (T, error), to *[]T) func(fusion.ID) error {
	return func(id fusion.ID) error {
		found, err := find(id)
		if err == nil {
			*to = append(*to, found)
		}
		return err
	}
}

func readMessage(v *state.View, id fusion.ID, x *wire.IncidentInfo) error {
	m, err := v.Message(id)
	if err != nil {
		return err
	}
	x.Messages = append(x.Messages, m)
	if !m.Sign { // receipts are listed only for messages that must be signed for
		return nil
	}
	receipts, err := v.Receipts(id)
	x.Receipts = append(x.Receipts, receipts...)
	return err
}

func readRollCall(v *state.View, id fusion.ID, x *wire.IncidentInfo) error {
	r, there, err := v.RollCall(id)
	if there {
		x.RollCalls = append(x.RollCalls, r)
	}
	return err
}
