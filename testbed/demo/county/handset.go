package county

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
)

// handset is a forest warden's Beidou handset. The warden answers texts with 收到.
type handset struct{ line *beidouLine }

func handsetName() Text { return Text{"护林员手持机", "Warden's handset"} }

func newHandset(n *network) handset {
	l := n.beidou.addCard()
	n.beidou.settings.Handset = fmt.Sprintf(`{number: "%07d", unit: %d}`, l.card, inCounty(handsetUnit))
	n.add(handsetID, beidou, l)
	return handset{l}
}

func (h handset) write(_ context.Context, text string) error {
	words, err := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte(text))
	switch {
	case err != nil:
		return err
	case h.line.reading().Dead:
		return refuse(Text{"县里的北斗终端已断电，手持机不会重发，请先恢复供电。",
			"The county's Beidou terminal has no power, and a handset sends only once. Switch it on first."})
	case !h.line.terminal.Type(countyCard, words):
		return refuse(Text{"北斗卡的发送间隔还没到，请稍后再发。", "The Beidou card must wait before its next message."})
	}
	return nil
}

// lastSent returns when the handset last sent before a time. Its messages carry no time of their own.
func (h handset) lastSent(before time.Time) (at time.Time) {
	for _, x := range h.line.sent() {
		if x.From == h.line.card && x.At.Before(before) {
			at = x.At
		}
	}
	return at
}

// run answers and reports the warden's place until ctx ends.
func (h handset) run(ctx context.Context) {
	var owesAnswer atomic.Bool
	var running sync.WaitGroup
	defer running.Wait()
	screen, port := net.Pipe()
	defer screen.Close()
	running.Go(func() { _ = h.line.terminal.Serve(port) })
	running.Go(func() {
		for lines := bufio.NewScanner(screen); lines.Scan(); {
			if strings.HasPrefix(lines.Text(), "$BDTCI") {
				owesAnswer.Store(true)
			}
		}
	})
	running.Go(func() {
		at := terrain.Point{X: 22, Y: 51}.Degrees()
		for range jobs.NowAndEvery(ctx, 5*time.Minute) {
			h.line.net.county.terminal.Report(h.line.card, time.Now(), at.Lat, at.Lon)
		}
	})
	for range jobs.Every(ctx, shortPeriod) {
		if owesAnswer.Swap(false) && h.write(ctx, "收到") != nil {
			owesAnswer.Store(true)
		}
	}
}
