package outbox

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
)

func mixed() *Queue[string] {
	var q Queue[string]
	q.Add(fusion.Routine, "old")
	q.Add(fusion.Flash, "flash")
	q.Add(fusion.Routine+3, "new")
	q.Add(fusion.Immediate, "immediate")
	return &q
}

func wantOrder(t *testing.T, q *Queue[string], want string) {
	t.Helper()
	got := slices.Collect(q.All())
	if strings.Join(got, " ") != want || q.Len() != len(got) || q.First() != strings.Split(want, " ")[0] {
		t.Errorf("%q, %d items, first %q; want %q", got, q.Len(), q.First(), want)
	}
}

func TestItemsGoByLevelAndThenInOrder(t *testing.T) {
	q := mixed()
	wantOrder(t, q, "flash immediate old new")
}

func TestAnItemIsRemovedOnce(t *testing.T) {
	q := mixed()
	if !q.Remove("flash") || q.Remove("flash") {
		t.Error("Remove doesn't tell whether the item was there")
	}
	if got := q.RemoveAll(); !slices.Equal(got, []string{"immediate", "old", "new"}) {
		t.Errorf("removed %q", got)
	}
	wantOrder(t, q, "")
}

func TestAFullQueueGivesUpTheNewestOfTheLeastUrgent(t *testing.T) {
	for _, c := range []struct {
		level            fusion.Precedence
		limit            int
		sending, evicted string
		fits             bool
	}{
		{fusion.Routine, 5, "", "", true},
		{fusion.Routine, 4, "", "", false},
		{fusion.Flash, 4, "", "new", true},
		{fusion.Flash, 4, "new", "old", true},
		{fusion.FlashOverride, 4, "new old", "immediate", true},
		{fusion.Immediate, 4, "new old", "", false},
	} {
		q := mixed()
		evicted, fits := q.MakeRoom(c.level, c.limit, func(x string) bool { return strings.Contains(c.sending, x) })
		if evicted != c.evicted || fits != c.fits || q.Remove(evicted) {
			t.Errorf("%+v: evicted %q, fits %v", c, evicted, fits)
		}
	}
}
