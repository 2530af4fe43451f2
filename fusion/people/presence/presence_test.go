package presence_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/people/presence"
)

func TestAUnitIsThereAsLongAsOneWayIs(t *testing.T) {
	now := time.Unix(1e9, 0)
	b := presence.New(func() time.Time { return now })
	var events []presence.Entry
	cancel := b.Subscribe(func(e presence.Entry) { events = append(events, e) })
	leaveConsole := b.Enter(12001, "console")
	leaveSecondConsole := b.Enter(12001, "console")
	leavePhone := b.Enter(12001, "phone")
	leaveConsole()
	leaveConsole() // a second call does nothing
	if e := b.Of(12001); !e.Online || e.Via != "console" || !slices.Equal(e.Ways, []string{"console", "phone"}) {
		t.Errorf("%+v", e)
	}
	leaveSecondConsole()
	if e := b.Of(12001); !e.Online || e.Via != "phone" {
		t.Errorf("%+v", e)
	}
	now = now.Add(time.Minute)
	leavePhone()
	if e := b.Of(12001); e.Online || !e.Since.Equal(now) || e.Via != "phone" {
		t.Errorf("%+v", e)
	}
	if len(events) != 4 || len(b.Online()) != 0 || b.Count("console") != 0 {
		t.Errorf("events %v, online %v", events, b.Online())
	}
	cancel()
	b.Enter(0, "console")()
	b.Enter(12002, "console")
	if len(events) != 4 {
		t.Error("the subscriber gets events after cancel")
	}
}
