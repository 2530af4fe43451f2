package imports

import (
	"runtime/metrics"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

func TestListsDontStayInMemory(t *testing.T) {
	begun := time.Unix(1e9, 0)
	m := lists{jobs: make(map[fusion.ID]*job)}
	for n, state := range []string{"done", "refused", "stopped", "checked", "running"} {
		m.jobs[fusion.ID{byte(n)}] = &job{info: wire.Import{State: state}, lastUsed: begun, stop: func() {}}
	}
	for _, step := range []struct {
		after time.Duration
		left  int
	}{{time.Minute, 5}, {11 * time.Minute, 2}, {2 * time.Hour, 1}} {
		if m.sweep(begun.Add(step.after)); len(m.jobs) != step.left {
			t.Errorf("after %v there are %d lists, want %d", step.after, len(m.jobs), step.left)
		}
	}
}

func TestGarbageIsCollectedSoonerWhileListsAreImported(t *testing.T) {
	percent := func() uint64 {
		now := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(now)
		return now[0].Value.Uint64()
	}
	var m lists
	usual := percent()
	first, second := m.lowerGCPercent(), m.lowerGCPercent()
	first()
	if percent() != importGCPercent {
		t.Errorf("while a list is imported: %d %%", percent())
	}
	second()
	if percent() != usual {
		t.Errorf("afterwards: %d %%, before: %d %%", percent(), usual)
	}
}
