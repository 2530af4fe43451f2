package cluster

import "testing"

func TestSalvageOfALongLogStartsNearTheRecoveryPoint(t *testing.T) {
	for name, c := range map[string]struct{ first, last, point, want uint64 }{
		"an empty log":              {0, 0, 900_000, 0},
		"a short log":               {5, 90, 100, 5},
		"it ends before the point":  {5, 800_000, 900_000, 800_000 - salvageReach},
		"it goes beyond the point":  {5, 990_000, 900_000, 900_000 - salvageReach},
		"it begins after the point": {950_000, 990_000, 900_000, 950_000},
	} {
		if got := salvageStart(c.first, c.last, c.point); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
