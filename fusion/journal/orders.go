package journal

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// exportOrders writes a table with a row for each person who was ordered to evacuate. It has names, because
// an export may be read long after the numbers in roll_calls.json were reassigned.
func (e *exporter) exportOrders(set ExportSet) error {
	// Time given, order, given by, groups, name, result, how confirmed, time confirmed, notes, number.
	rows := [][]string{{"下达时间（北京时间）", "命令", "下达人", "通话组", "姓名", "结果", "确认方式", "确认时间（北京时间）", "备注", "编号"}}
	for _, r := range slices.Backward(set.RollCalls) { // in the order in which they were given
		if r.IsOrder() {
			rows = append(rows, set.Names.orderRows(r, set.Receipts, set.Site.Number)...)
		}
	}
	if len(rows) == 1 { // only the head
		return nil
	}
	return e.add("撤离令.csv", time.UnixMilli(int64(set.At)), compressed, func(w io.Writer) error { return writeTable(w, rows) })
}

func (s *Sheet) orderRows(r state.RollCall, receipts []state.Receipt, thisSite fusion.Site) (rows [][]string) {
	var groups []string
	for _, g := range r.To() {
		groups = append(groups, s.Name(g))
	}
	signedAt := signatures(receipts, r.Message)
	for i, e := range r.Called {
		result, how, when := "未确认", "", "" // not confirmed
		name, number := e.Name, ""
		if name == "" {
			name, number = s.NameAt(e.Unit, r.Start), e.Unit.String()
		}
		var notes []string
		if i >= state.MaxOrdered {
			notes = append(notes, "未记录是否听到撤离信号") // it isn't recorded whether they heard the signal
		} else if note := absenceNote(r, e, thisSite); note != "" {
			notes = append(notes, note)
		}
		if e.State == state.RollAnswered {
			result, how, when = "已确认", s.confirmedBy(e.How, e.At), s.dateTime(e.At)
		} else if signed := signedAt[e.Unit]; signed != 0 {
			notes = append(notes, "结束后签收 "+s.dateTime(signed)) // signed for after the order ended
		}
		rows = append(rows, []string{s.dateTime(r.Start), state.MarkedText(r.Exercise, r.Order),
			s.PersonAt(r.By, r.Start), strings.Join(groups, "、"), name, result, how, when, strings.Join(notes, "，"), number})
	}
	return rows
}

// absenceNote says why a person may not have heard an order. Only their own site knows whether they were
// connected.
func absenceNote(r state.RollCall, e state.RollEntry, thisSite fusion.Site) string {
	ofOtherSite := thisSite != 0 && e.Unit.Site() != thisSite
	orderedHere := r.Site == 0
	switch {
	case !e.Absent || ofOtherSite:
		return ""
	case orderedHere: // a field terminal or an idle telephone may be online without listening
		return "下令时未在组内收听" // wasn't listening in the group when the order was given
	case !e.Offline:
		return "未听到撤离信号" // didn't hear the evacuation signal
	}
	return "下令时未在线" // wasn't online when the order was given
}

// signatures returns when each unit signed for an order's message, which is possible even after the list was closed.
func signatures(receipts []state.Receipt, message fusion.ID) map[fusion.Number]state.Millis {
	signedAt := make(map[fusion.Number]state.Millis)
	for _, x := range receipts {
		for _, step := range x.Steps {
			if x.Message == message && step.State == state.Signed {
				signedAt[x.Recipient] = step.At
			}
		}
	}
	return signedAt
}

// confirmedBy describes how somebody confirmed, in the words of the duty log.
func (s *Sheet) confirmedBy(how string, at state.Millis) string {
	if user, spoken := strings.CutPrefix(how, state.RollByWord); spoken {
		return s.PersonAt(user, at) + "口头核实" // verified by word of mouth
	}
	if how == "message" {
		return "签收" // signed for the message
	}
	if how == state.RollByCallList {
		return "叫应确认" // confirmed a call list
	}
	if how == state.RollByText {
		return "文字回复（未鉴权）" // a typed reply, not authenticated
	}
	return "按键" // pressed a key
}
