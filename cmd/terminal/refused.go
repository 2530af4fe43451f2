package terminal

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// callEvery is how often a refused terminal repeats its calls for help. It is never told that they have arrived.
const callEvery = 5 * time.Second

// callWhileRefused hands the terminal's calls for help to its home, while that refuses it a link.
func (d *device) callWhileRefused(ctx context.Context) {
	for range jobs.Every(ctx, callEvery) {
		if status, _ := d.terminal.Status(); !status.Refused {
			continue
		}
		calls, err := d.terminal.Calls()
		if err != nil {
			d.log.ErrorContext(ctx, "the calls for help can't be read", "error", err)
		}
		if len(calls) > 0 {
			d.callHome(ctx, calls)
		}
	}
}

// callHome tries all addresses at once, so that a dead node delays nothing. The site takes each call once.
func (d *device) callHome(ctx context.Context, calls [][]byte) {
	var calling sync.WaitGroup
	defer calling.Wait()
	from, home, now := net.ParseIP(d.cfg.DialFrom), d.terminal.Home(), d.terminal.Record().Now()
	for _, address := range d.sites.peers()[0].Addresses {
		calling.Go(func() {
			if err := member.CallForHelp(ctx, from, address, home, calls, now); err != nil {
				d.log.DebugContext(ctx, "a node of the home doesn't get the calls for help", "error", err)
			}
		})
	}
}
