package onesite

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// memory is a server's memory after a garbage collection.
type memory struct {
	rss   int64 // resident octets
	inUse int64 // octets of Go heap and stacks in use
}

// settleTime limits the wait until a server's memory is stable.
const settleTime = 25 * time.Second

// memory has the server collect its garbage, and waits until its resident memory is stable. A Go process
// returns unused memory over many seconds. Without this wait, the memory of earlier logins would distort that
// of the legs.
func (b *bench) memory(ctx context.Context) (memory, error) {
	deadline := time.Now().Add(settleTime)
	last := int64(0)
	for {
		inUse, err := b.collect(ctx)
		if err != nil {
			return memory{}, err
		}
		if err := harness.Pause(ctx, 2*time.Second); err != nil {
			return memory{}, err
		}
		u, err := b.server.Usage()
		if err != nil {
			return memory{}, err
		}
		moved := u.RSS - last
		stable := moved < 256<<10 && moved > -256<<10
		if stable || time.Now().After(deadline) {
			return memory{u.RSS, inUse}, nil
		}
		last = u.RSS
	}
}

// memoryEach reports by how much the server's memory has grown for each listener, in KiB.
func (b *bench) memoryEach(listener string, before, after memory, limit float64) {
	inUse := float64(after.inUse-before.inUse) / 1024 / float64(b.listeners)
	b.drill.Figure("in_use_kib_per_"+listener, inUse)
	// Resident memory also falls when the runtime returns some to the system, so the listeners use at least
	// what the heap has in use for them.
	b.drill.AtMost("kib_per_"+listener, max(inUse, float64(after.rss-before.rss)/1024/float64(b.listeners)), limit)
}

// memStat matches lines of the heap profile's text form, which ends with runtime.MemStats.
// An example is "# HeapInuse = 8192".
var memStat = regexp.MustCompile(`(?m)^# (HeapInuse|Stack) = (\d+)`)

// collect has the server collect its garbage, and returns the octets of heap and stacks in use.
func (b *bench) collect(ctx context.Context) (int64, error) {
	raw, err := harness.Profile(ctx, b.server, "heap?gc=1&debug=1")
	if err != nil {
		return 0, err
	}
	sum, found := int64(0), 0
	for _, m := range memStat.FindAllSubmatch(raw, -1) {
		n, err := strconv.ParseInt(string(m[2]), 10, 64)
		if err != nil {
			return 0, fmt.Errorf("memory: %w", err)
		}
		sum, found = sum+n, found+1
	}
	if found != 2 {
		return 0, fmt.Errorf("memory: the heap profile has %d of 2 figures", found)
	}
	return sum, nil
}
