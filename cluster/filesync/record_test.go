package filesync

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

type emptyRecord struct{}

func (emptyRecord) View(f func(*state.View) error) error {
	return f(rulebook.Current.View(kv.NewMemory()))
}

func TestTheFilesOfAnEventsObjectAreFetchedAtOnce(t *testing.T) {
	name := nameOf([]byte("photo"))
	photo := state.Attachment{Hash: name}
	for _, x := range []struct {
		object any
		want   Worth
	}{
		{state.Report{At: 7, Form: state.ReportForm{Photos: []state.Attachment{photo}}}, Worth{Keep: true, At: 7}},
		{state.Message{At: 7, Precedence: fusion.Flash, Attachments: []state.Attachment{photo}}, Worth{Urgent: true, At: 7}},
		{state.Burst{Start: 7, Precedence: fusion.Routine, File: name}, Worth{At: 7}},
		{state.Layer{At: 7, Hash: name}, Worth{Keep: true, At: 7}},
	} {
		n := newSite(t, t.TempDir(), 1, false).nodes[0]
		n.Follow(emptyRecord{}, state.Event{Data: x.object})
		if got := n.want.byName[name]; got == nil || got.Worth != x.want {
			t.Errorf("%T: %+v", x.object, got)
		}
	}
}
