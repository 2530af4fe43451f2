package sites

import (
	"io"
	"testing"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
)

func TestANightFailsByAFindingOrByComparingNothing(t *testing.T) {
	both := map[string]int{"the API": 1, "the console": 1}
	good := night.Verdict{Actions: 1, Calls: 1, Claims: both, Misses: both, Lights: 1}
	lost, noConsoleClaims := good, good
	lost.Findings = []night.Finding{{Kind: night.HelpLost}}
	noConsoleClaims.Claims = map[string]int{"the API": 1}
	for _, x := range []struct {
		second   night.Verdict
		passes   bool
		helpLost float64
	}{{good, true, 0}, {lost, false, 1}, {noConsoleClaims, false, 0}} {
		d := harness.NewDrill(io.Discard)
		reportNights(d, []night.Verdict{good, x.second})
		if r := d.Report; r.Passed != x.passes || r.Figures["help_lost"] != x.helpLost || r.Figures["actions"] != 2 {
			t.Errorf("%+v gives %+v", x.second, r)
		}
	}
}
