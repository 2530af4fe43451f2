package state

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// PleaID is the ID of the message that announces a report's call for help.
func (r Report) PleaID() fusion.ID { return r.ID.Derive("plea") }

// casualtyCounts are the counts of a form that tell of people in danger, the most pressing first.
func casualtyCounts() []casualtyCount {
	return []casualtyCount{{"trapped", "被困"}, {"missing", "失联"}, {"severe", "重伤"}, {"injured", "受伤"}, {"dead", "死亡"}}
}

type casualtyCount struct{ key, word string }

// HasCasualties reports whether a form counts people who are trapped, missing, injured or dead.
func (f ReportForm) HasCasualties() bool {
	return slices.ContainsFunc(casualtyCounts(), func(x casualtyCount) bool { return f.Counts[x.key] > 0 })
}

// AsText returns the words of a form as the text of a message.
func (f ReportForm) AsText() string {
	text := "【报灾】" + f.Title + "：" // "[disaster report]"
	for _, count := range casualtyCounts() {
		if n := f.Counts[count.key]; n > 0 {
			text += fmt.Sprintf("%s %d 人。", count.word, n)
		}
	}
	return fusion.Shorten(text+strings.TrimSpace(f.Text+"\n"+f.Requests), MaxText)
}

func (r Report) asPlea(written Millis, v TextVerdict) Message {
	return Message{ID: r.PleaID(), From: r.Unit, Text: r.Form.AsText(), Precedence: fusion.Immediate, Sign: true,
		DutyRoom: true, Exercise: r.Exercise, Written: written, Plea: &Plea{}, Verdict: v}
}

// announcePlea gives the duty room a unit's report as a message too, if it reads like a call for help.
// Dispatchers see only the title of a waiting report, and somebody in danger may write 救命 ("help") in its
// text.
func (c *change) announcePlea(r Report, written Millis) {
	if !c.clusterReached(HelpSince) {
		r.Form.Counts = maps.Clone(r.Form.Counts)
		delete(r.Form.Counts, "injured")
	}
	m := r.asPlea(written, c.verdict())
	if clusterVersion(c) < DutyRoomSince || !m.InDistress() || kv.Has(c, tMessage.OfID(r.PleaID())) {
		return
	}
	m.To = c.dutyRecipients(r.Unit)
	c.postOwn(&m) // without a dispatcher the report alone waits
}
