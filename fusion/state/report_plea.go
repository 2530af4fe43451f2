package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// pleaID is the ID of the message that announces a report's call for help.
func (r Report) pleaID() fusion.ID { return r.ID.Derive("plea") }

// announcePlea gives the duty room a unit's report as a message too, if it reads like a call for help. A
// waiting report shows only its title, and somebody in danger may well write 救命 (help) into the form.
func (c *change) announcePlea(r Report, written Millis) {
	words := strings.TrimSpace(r.Form.Text + "\n" + r.Form.Requests)
	text := fusion.Shorten("【报灾】"+r.Form.Title+"："+words, MaxText)
	m := Message{ID: r.pleaID(), From: r.Unit, Text: text, Precedence: fusion.Immediate, Sign: true, DutyRoom: true,
		Exercise: r.Exercise, Written: written, Plea: &Plea{}}
	if clusterVersion(c) < DutyRoomSince || !m.HasHelpWords() {
		return
	}
	readers := c.dutyReaders(r.Unit)
	m.To = slices.Compact(slices.Sorted(slices.Values(readers[:min(len(readers), MaxRecipients)])))
	kinds, err := c.checkParties(m)
	if err != nil || len(m.To) == 0 {
		return // the report waits for whoever logs in
	}
	c.numberMessage(&m)
	c.indexMessage(m)
	c.saveMessage(m)
	c.createReceipts(m, kinds)
}
