package radios

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/typhoon"
)

// RunTyphoon runs the storm of package typhoon. Virtual time exists only in Go's tests, so it runs the
// package's test and reads its report.
func RunTyphoon(ctx context.Context, d *harness.Drill) error {
	d.Say("seed %d; two relays with their bearers, shortwave modems at 300 bit/s over a channel that is gone a "+
		"fifth of the time, Beidou cards that send once a minute", d.Seed)
	file := filepath.Join(d.Dir, "typhoon.json")
	cmd := exec.CommandContext(ctx, "go", "test", "-count=1", "github.com/guantong-net/guantong/testbed/drill/typhoon")
	cmd.Env = append(os.Environ(), typhoon.ReportFile+"="+file, fmt.Sprintf("%s=%d", typhoon.ReportSeed, d.Seed))
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("the storm: %w\n%s", err, out)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var r typhoon.Report
	if err := json.Unmarshal(data, &r); err != nil {
		return err
	}
	for _, line := range r.Explained {
		d.Say("why: %s", line)
	}
	d.Figure("virtual_hours", r.Hours)
	// Limits in seconds for a flash message, by the bearers that work. "beside speech" is shortwave on a
	// frequency on which people talk, and "both" is Beidou with shortwave.
	for name, limit := range map[string]float64{"beidou": 180, "satphone": 240, "shortwave": 240, "beside speech": 240, "both": 180} {
		figure := strings.ReplaceAll(name, " ", "_")
		d.Figure("flash_s_p50_"+figure, hearing.Quantile(r.Flash[name], 0.5))
		d.AtMost("flash_s_p95_"+figure, hearing.Quantile(r.Flash[name], 0.95), limit)
	}
	// People talk nine tenths of the time, so not all speech fits beside the data.
	d.AtLeast("speech_heard_beside_data", r.Speech, 0.5)
	d.Figure("bulletin_s", r.Bulletin)
	d.AtMost("bulletin_sent_again", r.Again, 0.2)
	d.AtMost("idle_chatter", r.Idle, 0.1)
	d.AtMost("idle_beidou_messages", float64(r.IdleSent), 0)
	d.AtMost("beidou_periods_broken", float64(r.Broken), 0)
	d.AtMost("lost", float64(r.Lost), 0)
	d.AtMost("not_acknowledged", float64(r.Unacked), 0)
	return nil
}
