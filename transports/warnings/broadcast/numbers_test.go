package broadcast

import (
	"testing"
	"time"
)

func TestMessageIDsSurviveNodesRestartsAndClocks(t *testing.T) {
	now, used := time.Date(2026, 6, 18, 15, 59, 0, 0, time.UTC), make(map[string]bool)
	var disks [3]uint64
	for _, event := range []func(){
		func() {}, func() {}, // a restart within the same second
		func() { now = now.Add(-time.Hour) },                    // the clock goes back
		func() { now = now.Add(61 * time.Minute) },              // midnight in Beijing
		func() { now, disks = now.Add(time.Hour), [3]uint64{} }, // all disks are lost
	} {
		event()
		for node := range disks {
			n := Numbers{
				Lane: func() (int, int) { return node, len(disks) },
				Load: func() (uint64, error) { return disks[node], nil }, Save: func(x uint64) error { disks[node] = x; return nil },
			}
			for range 20 {
				id := Resource("").messageID(now, must(n.next(now)))
				if used[id] {
					t.Fatalf("%s came twice", id)
				}
				used[id] = true
			}
		}
	}
}

func TestNoMessageIDEndsInFourZeros(t *testing.T) {
	midnight := time.Date(2026, 6, 18, 16, 0, 0, 0, time.UTC)
	for _, lanes := range []int{1, 3, 5} {
		for lane := range lanes {
			n := Numbers{
				Lane: func() (int, int) { return lane, lanes },
				Load: func() (uint64, error) { return 0, nil }, Save: func(uint64) error { return nil },
			}
			number := must(n.next(midnight))
			if number%10_000 == 0 || number%uint64(lanes) != uint64(lane) {
				t.Errorf("node %d of %d: %d", lane, lanes, number)
			}
			if r := Resource(""); r.messageID(dayOf(number), number) != r.messageID(midnight, number) {
				t.Errorf("%d is taken for a number of %s", number, dayOf(number))
			}
		}
	}
	// Write also skips such a number between two parts of a warning.
	const counterOffset = messageDigits - 4
	w, e := rainstorm()
	w.Parts, e.Number, e.Sound = append(w.Parts[:1], w.Parts[0]), 9999, nil
	packets, _, err := Write(w, e)
	if err != nil || packets[0].MessageID[counterOffset:] != "9999" || packets[1].MessageID[counterOffset:] != "0001" {
		t.Errorf("%+v, %v", packets, err)
	}
}

func FuzzNoticesHaveAShare(f *testing.F) {
	_, e := rainstorm()
	f.Add(must(WriteResult(e, Result{MessageID: "1", State: Played, Coverage: 0.98})).Data)
	f.Fuzz(func(t *testing.T, data []byte) {
		if n, err := ReadNotice(data); err == nil && !(n.Result.Coverage >= 0 && n.Result.Coverage <= 1) {
			t.Error(n.Result)
		}
	})
}

func TestARestoreJustAfterABurstRepeatsNoNumber(t *testing.T) {
	now, last := time.Date(2026, 6, 18, 8, 0, 0, 0, time.UTC), uint64(0)
	for _, restored := range []time.Time{{}, now} {
		n := Numbers{
			Lane: func() (int, int) { return 0, 3 }, Restored: func() time.Time { return restored },
			Load: func() (uint64, error) { return 0, nil }, Save: func(uint64) error { return nil },
		}
		for range 100 {
			number := must(n.next(now))
			if number <= last {
				t.Fatalf("%d came after %d", number, last)
			}
			last = number
		}
	}
}
