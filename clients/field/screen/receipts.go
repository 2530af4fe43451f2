package screen

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
)

// receipts describes each recipient's receipt. Only the duty room can take a report over; anybody else's
// signature is shown as "has it". The duty room comes first, since the end of a long line is cut off.
func (m *Model) receipts(e field.Entry) (out []string) {
	dutyRoom := state.DutyRoom(m.status.Unit)
	_, isReport := report.Parse(strings.TrimSpace(e.Text))
	isPhoto := len(e.Attachments) > 0 // a photo only repeats its report's text
	isOwnReport := isReport && e.Where != field.Received && !isPhoto
	switch {
	case slices.ContainsFunc(e.Receipts, func(r state.Receipt) bool { return r.Recipient == dutyRoom }):
		out = append(out, m.texts.takenOver)
	case isOwnReport:
		out = append(out, m.texts.notTakenOver)
	}
	for _, r := range e.Receipts {
		word := m.texts.receipt[r.State]
		if isReport && r.State == state.Signed {
			word = m.texts.hasReport
		}
		if r.Recipient != dutyRoom {
			out = append(out, m.recipient(e, r.Recipient)+" "+word)
		}
	}
	return out
}

// recipient returns how the screen shows one of a message's recipients.
func (m *Model) recipient(e field.Entry, n fusion.Number) string {
	if name := sanitize(e.Names[n]); name != "" && n != m.status.Unit {
		return name
	}
	return m.name(n)
}
