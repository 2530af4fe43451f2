package harness

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/peer"
)

func P50(v []float64) float64 { return hearing.Percentile(v, 50) }

func P95(v []float64) float64 { return hearing.Percentile(v, 95) }

// CPUTime returns the CPU time of this process, including garbage collection.
func CPUTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for invalid arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// Metric returns the value of a server's metric. The name is given without the prefix "guantong_".
func Metric(ctx context.Context, api *peer.API, name string) (float64, error) {
	raw, err := api.Raw(ctx, http.MethodGet, "/metrics", nil, nil)
	if err != nil {
		return 0, err
	}
	for lines := bufio.NewScanner(bytes.NewReader(raw)); lines.Scan(); {
		if v, ok := strings.CutPrefix(lines.Text(), "guantong_"+name+" "); ok {
			return strconv.ParseFloat(v, 64)
		}
	}
	return 0, fmt.Errorf("the server does not say %s", name)
}

// SaveProfile writes a server's CPU profile of the next seconds to a file.
func SaveProfile(ctx context.Context, s *peer.Server, file string, seconds int) error {
	raw, err := Profile(ctx, s, fmt.Sprintf("profile?seconds=%d", seconds))
	if err != nil {
		return err
	}
	return os.WriteFile(file, raw, 0o644)
}

// Profile asks a server for a profile.
func Profile(ctx context.Context, s *peer.Server, what string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.Profile+"/debug/pprof/"+what, nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("profile: %s: %w", res.Status, err)
	}
	return raw, nil
}

// BundleSample returns a bundle with 100 octets of text between the two sites with the highest numbers. Its
// lifetime is 72 hours.
func BundleSample(now time.Time) *bundle.Bundle {
	site := uint32(fusion.MaxSite)
	return bundle.New(bundle.Primary{
		CRC: bundle.CRC16, Destination: bundle.IPN(site, 7), Source: bundle.IPN(site-1, 7), ReportTo: bundle.IPN(site-1, 0),
		Created: bundle.Timestamp{Time: bundle.DTNTimeOf(now), Seq: 3}, Lifetime: 72 * 3600 * 1000,
	}, bytes.Repeat([]byte("x"), 100))
}
