package typhoon

import (
	"encoding/json"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestMessagesArriveDuringTheTyphoon runs some hours of the scenario. Through the environment the drill
// asks for the whole scenario, and for a report in a file.
func TestMessagesArriveDuringTheTyphoon(t *testing.T) {
	c := Config{Seed: 1, Texts: 3, Idle: 20 * time.Minute}
	file := os.Getenv(ReportFile)
	if file != "" {
		c.Texts, c.Idle = 30, time.Hour
		seed, err := strconv.ParseUint(os.Getenv(ReportSeed), 10, 64)
		if c.Seed = seed; err != nil {
			t.Fatal(err)
		}
	}
	bubble.Test(t, func(t *testing.T) {
		r, err := Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		if file != "" {
			data, err := json.Marshal(r)
			if err == nil {
				err = os.WriteFile(file, data, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
			return
		}
		t.Logf("%+v", *r)
		// The comparisons are negated because Quantile returns NaN without texts, which must fail too.
		if r.Lost != 0 || r.Unacked != 0 || r.Broken != 0 || r.Idle > 0.1 || r.Again > 0.2 ||
			!(hearing.Quantile(r.Flash["beidou"], 0.95) <= 180) ||
			!(hearing.Quantile(r.Flash["shortwave"], 0.95) <= 240) ||
			!(hearing.Quantile(r.Flash["beside speech"], 0.95) <= 240) || r.Speech < 0.5 {
			t.Error("a figure of the report logged above is outside its limit")
		}
	})
}
