package state

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the ways in which a report travels: from a unit to its site (FieldReport), from a site to the one
// above (ReportOp, BriefOp), and the answer of the dispatcher who receives it (ReportReceiving).

// FieldReport is a unit's report to its own site. Nobody has to sign it.
type FieldReport struct {
	Unit   fusion.Number `json:"unit"`
	Thread fusion.ID     `json:"thread,omitzero"` // ID of the unit's first report about the incident; zero: this one
	Stage  ReportStage   `json:"stage"`
	Form   ReportForm    `json:"form"`
	// Written is when it was written, if it then waited for a network.
	Written Millis `json:"written,omitempty"`
}

// ReportPhotos adds photos to a unit's report. They come later than its text on a slow link.
type ReportPhotos struct {
	ID     fusion.ID     `json:"id"`
	Unit   fusion.Number `json:"unit"`
	Photos []Attachment  `json:"photos"`
}

// ReportReceiving takes over an incoming report. For a report of this site it records that Name has confirmed
// it by telephone.
type ReportReceiving struct {
	ID   fusion.ID `json:"id"`
	Name string    `json:"name,omitempty"`
	Note string    `json:"note,omitempty"`
}

// WaitingReports lists up to limit incoming reports that no dispatcher has taken over (0: all).
func (v *View) WaitingReports(limit int) ([]Report, error) {
	return kv.Ask(v.r, func(r kv.Source) (waiting []Report) {
		for _, k := range kv.Keys(r, table.Report.Named(table.WaitingReportTag), limit) {
			if x, there := kv.Get[Report](r, ReportKey(k.LastID())); there {
				waiting = append(waiting, x)
			}
		}
		return waiting
	})
}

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

// HasMoreCasualties reports whether some reports count more trapped, missing, injured or dead than others do. Each
// list has the newest first, and a figure comes from the first report that states it.
func HasMoreCasualties(reports, than []Report) bool {
	latest := func(list []Report, key string) int {
		for _, r := range list {
			if n, stated := r.Form.Counts[key]; stated {
				return n
			}
		}
		return 0
	}
	isMore := func(x casualtyCount) bool { return latest(reports, x.key) > latest(than, x.key) }
	return slices.ContainsFunc(casualtyCounts(), isMore)
}

// ToMove returns how many people must be moved to safety. That is a typed text, in which only a plain number counts:
// 120 or 120人.
func (f ReportForm) ToMove() (people int, stated bool) {
	n, err := strconv.Atoi(strings.Trim(width.Fold.String(f.Details[report.ToMove]), " 人"))
	return n, err == nil && n >= 0 && n <= report.MaxCount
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

// ReportOp is a full report for the site above. A short BriefOp is sent as well, for thin links. Receipts come back:
// one when the full report has arrived, and one, with a name, when a dispatcher has signed for either.
type ReportOp struct {
	Report fusion.ID   `cbor:"1,keyasint"`
	Thread fusion.ID   `cbor:"2,keyasint"`
	Stage  ReportStage `cbor:"3,keyasint"`
	Number int         `cbor:"4,keyasint,omitempty"`
	Form   ReportForm  `cbor:"5,keyasint"`
	Editor string      `cbor:"6,keyasint,omitempty"`
	Signer string      `cbor:"7,keyasint"`
	Signed Millis      `cbor:"8,keyasint"`
	Issue  int         `cbor:"9,keyasint"`
	Late   bool        `cbor:"10,keyasint,omitempty"`
	ToName string      `cbor:"11,keyasint,omitempty"`
	// Sources are the threads of sites below that it rests on, since cluster version 12.
	Sources []ReportSource `cbor:"12,keyasint,omitempty"`
}

// ReportSource names a site's series of reports about one incident.
type ReportSource struct {
	Site   fusion.Site `cbor:"1,keyasint"`
	Thread fusion.ID   `cbor:"2,keyasint"`
}

// ReportRef names a report in the ledger.
func ReportRef(id fusion.ID) string { return "report " + id.String() }

// BriefOp is a report's title and figures. The op's own ID is that of the report, which saves 16 octets.
type BriefOp struct {
	Coded  []byte     `cbor:"1,keyasint"` // the binary form of package report
	Title  string     `cbor:"2,keyasint"`
	Level  uint8      `cbor:"3,keyasint,omitempty"`
	Thread *fusion.ID `cbor:"4,keyasint,omitempty"` // absent in the first report of a thread
	ToMove *int       `cbor:"5,keyasint,omitempty"` // see ReportForm.ToMove; since cluster version 12
}

// Instruction returns the message that brings a receipt's note (批示) back to whoever has reported.
func (r Report) Instruction(receipt ReportReceipt, office string) Message {
	// "[Instruction] <note> (<office><name>'s instruction on <title>)"
	text := fmt.Sprintf("【批示】%s（%s%s 对“%s”的批示）", receipt.Note, office, receipt.Name, r.Form.Title)
	return Message{ID: r.ID.Derive(fmt.Sprint("instruction ", receipt.At)), Text: fusion.Shorten(text, MaxText),
		Precedence: fusion.Immediate, Sign: true, Exercise: r.Exercise}
}
