package sipstack

import "testing"

func TestRegistrationsOfOneDevice(t *testing.T) {
	last := Registration{CallID: "a", Seq: 5, Nonce: "n"}
	for name, c := range map[string]struct {
		r                    Registration
		overtaken, restarted bool
	}{
		"the next one":                      {Registration{"a", 6, "m"}, false, false},
		"the next one, by the same nonce":   {Registration{"a", 6, "n"}, false, false},
		"one that was on its way for long":  {Registration{"a", 4, "n"}, true, false},
		"the same again":                    {Registration{"a", 5, "n"}, true, false},
		"it counts from 1 again":            {Registration{"a", 1, "m"}, false, true},
		"another Call-ID":                   {Registration{"b", 6, "m"}, false, true},
		"it always counts as far as before": {Registration{"a", 5, "m"}, false, false},
	} {
		if c.r.Overtaken(last) != c.overtaken || c.r.Restarted(last) != c.restarted {
			t.Errorf("%s: %+v", name, c.r)
		}
	}
	if last.Restarted(Registration{}) {
		t.Error("the first registration counts as a restart")
	}
}
