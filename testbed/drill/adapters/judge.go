package adapters

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

const settleWithin = 3 * time.Minute

// count is what became of one kind of traffic.
type count struct {
	kind                string
	sent, lost, doubled int
}

func (b *bench) judge(ctx context.Context) error {
	// The adapter removes a file when the server has acknowledged it, so nothing is repeated after that.
	waiting := 0
	_, _, err := harness.PollFor(ctx, settleWithin, time.Second, func() (bool, error) {
		files, err := filepath.Glob(filepath.Join(b.incoming, "*.json"))
		waiting = len(files)
		return waiting == 0, err
	})
	counts, countErr := b.countAll(ctx)
	if err = errors.Join(err, countErr); err != nil {
		return err
	}
	b.judgeCounts(append(counts, b.systemCounts...))
	b.AtMost("bursts_unheard_after_restart", b.unheard.value(), 0)
	b.AtMost("unacknowledged", float64(waiting), 0)
	// A hang is found within 6 s, and the longest pause before a restart is 10 s.
	b.AtMost("keyed_after_fault_s_max", slices.Max(append(b.traffic.keyedFor, 0)), 15)
	return nil
}

func (b *bench) judgeCounts(counts []count) {
	var lost, doubled float64
	for _, c := range counts {
		b.AtLeast("sent_"+c.kind, float64(c.sent), 1)
		b.Say("%+v", c)
		lost, doubled = lost+float64(c.lost), doubled+float64(c.doubled)
	}
	b.Figure("faults", b.faults.value())
	b.AtMost("lost", lost, 0)
	b.AtMost("doubled", doubled, 0)
	b.AtMost("unnoticed", b.unnoticed.value(), 0)
}

func (b *bench) countAll(ctx context.Context) (counts []count, _ error) {
	county, err1 := messagesAt(ctx, b.county())
	township, err2 := messagesAt(ctx, b.sites.Sites[1].Nodes[0].Admin())
	alerts, err3 := presses(ctx, b.county())
	handsets, err4 := b.textsToHandsets()
	terminal, err5 := b.messagesAtTerminal(ctx)
	counts = b.traffic.count([][2]string{{toTownship, township}, {toCounty, county}, {toHandset, handsets},
		{fromHandset, county}, {toTerminal, terminal}, {fromTerminal, county}, {sos, alerts}, {redKey, alerts}})
	return counts, errors.Join(err1, err2, err3, err4, err5)
}

// count looks for each kind's words in the text of all that has arrived.
func (t *traffic) count(arrivedByKind [][2]string) (counts []count) {
	for _, x := range arrivedByKind {
		c := count{kind: x[0]}
		for _, words := range t.of(c.kind) {
			n := strings.Count(x[1], words)
			c.sent, c.lost, c.doubled = c.sent+1, c.lost+max(0, 1-n), c.doubled+max(0, n-1)
		}
		counts = append(counts, c)
	}
	return counts
}

func messagesAt(ctx context.Context, api *peer.API) (string, error) {
	list, err := peer.List[state.Message](ctx, api, "/messages?limit=500")
	var all strings.Builder
	for _, m := range list {
		all.WriteString(m.Text + "\n")
	}
	return all.String(), err
}

// presses has the words of each device's alert once for each press.
func presses(ctx context.Context, api *peer.API) (string, error) {
	list, err := peer.List[state.Alert](ctx, api, "/alerts?open=1&limit=500")
	var all strings.Builder
	for _, a := range list {
		if a.Carries == "" {
			all.WriteString(strings.Repeat(a.Text+"\n", max(int(a.Presses), 1)))
		}
	}
	return all.String(), err
}

func (b *bench) textsToHandsets() (string, error) {
	files, err := filepath.Glob(filepath.Join(b.outgoing, "*.json"))
	var all strings.Builder
	for _, name := range files {
		var file struct{ Text string }
		content, readErr := os.ReadFile(name)
		err = errors.Join(err, readErr, json.Unmarshal(content, &file))
		all.WriteString(file.Text + "\n")
	}
	return all.String(), err
}
