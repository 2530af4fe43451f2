package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Change is one command while it is being applied; every handler is a method of it, or takes it. Its writes collect in
// the Overlay, and reach the store only if the command isn't refused. Their size is limited, so long work goes on only
// while c.Roomy(): less than half of that limit is used.
type Change struct {
	*kv.Overlay
	Rules      *Machine
	Cmd        command.Command
	Counters   state.Counters
	ownSite    kv.Memo[state.Site] // cached: posting a message reads it many times
	events     []state.Event
	result     state.Result // set by finishCommand
	Target     string       // the object that the audit entry names
	Detail     string       // further text of the audit entry
	Access     access       // what the command has changed about an account or a group
	MadeObject bool         // the command made an object, which has the command's ID

	circularOf fusion.Site // the author of the circular that is being applied
	byPhone    bool        // the message that is being accepted was written on a phone
}

// finishCommand writes what follows from every command: its audit entry, its outcome, and the counters.
func (c *Change) finishCommand(refusal *fusion.Error) error {
	res := state.Result{}
	if refusal != nil {
		res = state.Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail}
	} else if len(c.events) > 0 {
		res.Seq = c.Counters.Event
	}
	c.audit(res)
	c.result = res
	if !c.Rules.commands[c.Cmd.Type].repeatable {
		c.storeResult(res)
	}
	c.Counters.HLC = max(c.Counters.HLC, c.Cmd.HLC)
	c.Save(table.Counters.Key(), c.Counters)
	if refusal != nil {
		return nil
	}
	return c.CheckSize()
}

// Emit appends an event with the new state of an object.
func (c *Change) Emit(kind, objectKey string, data any) {
	c.appendEvent(state.Event{Type: kind, Key: objectKey, Data: data}, c.Encode(data))
}

// saveAndEmit is Save and Emit for one object, which it encodes only once.
func (c *Change) saveAndEmit(k kv.Key, e state.Event) {
	encoded := c.Encode(e.Data)
	c.Set(k, encoded)
	c.appendEvent(e, encoded)
}

// EmitDeleted appends an event for a deleted object.
func (c *Change) EmitDeleted(kind, objectKey string) {
	c.appendEvent(state.Event{Type: kind, Key: objectKey, Gone: true}, nil)
}

func (c *Change) appendEvent(e state.Event, encoded []byte) {
	c.Counters.Event = c.NextSeq()
	e.Seq, e.At = c.Counters.Event, c.At()
	c.events = append(c.events, e)
	c.Save(table.Event.Seq(e.Seq), state.StoredEvent{At: e.At, Type: e.Type, Key: e.Key, Data: encoded})
}

// NextSeq returns the sequence number of the next event. It becomes the revision of the object in that event.
func (c *Change) NextSeq() uint64 {
	return max(c.Counters.Event+1, c.Counters.Provisional.FirstEvent())
}

// At returns the wall-clock time that the command carries.
func (c *Change) At() state.Millis { return state.Millis(c.Cmd.At) }

// View shows the state with all that the command has written so far.
func (c *Change) View() *state.View { return c.Rules.View(c.Overlay) }
