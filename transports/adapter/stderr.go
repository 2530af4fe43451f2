package adapter

import (
	"io"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	loggedPerSecond = 2
	loggedAtOnce    = 100  // lines: a Java stack trace fits
	maxLogged       = 1000 // octets of a line
)

// logErrors copies the program's standard error to the log, but not so much of it that the disk fills.
func (a *Adapter) logErrors(r io.Reader) {
	for line := range protocol.Lines(r, newPace(a.health, 0).wait) {
		if !a.logLines.Allow() {
			a.health.count("log_line_left_out")
			continue
		}
		text := fusion.Shorten(inbox.Printable(string(line)), maxLogged)
		a.log.Info("an adapter says", "line", strings.TrimSpace(text))
	}
}
