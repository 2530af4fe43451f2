package journal

import (
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// exportNotices writes a table with a row for each recipient of a warning or a call list.
func (e *exporter) exportNotices(set ExportSet) error {
	if len(set.Notices) == 0 {
		return nil
	}
	return e.add("预警与叫应.csv", time.UnixMilli(int64(set.At)), compressed, func(w io.Writer) error {
		// Time issued, title, site, number, name, duty, result, means, time of the result, note, overdue since, answers.
		err := writeTable(w, [][]string{
			{"发布时间（北京时间）", "标题", "站点", "编号", "姓名", "职务", "结果", "方式", "时间（北京时间）", "备注", "超时时间", "反馈"}})
		for _, n := range slices.Backward(set.Notices) {
			if err == nil {
				err = set.EachRecipients(n.ID, func(some []state.Recipient) error {
					return writeRows(w, set.Names.recipientRows(n, some))
				})
			}
		}
		return err
	})
}

func (s *Sheet) recipientRows(n state.Notice, list []state.Recipient) (rows [][]string) {
	for _, r := range list {
		result, proof := resultOf(r)
		if r.Covered != 0 && r.Confirmed.At == 0 {
			proof.Note = "已由替补人员确认" // a deputy has confirmed
		}
		rows = append(rows, []string{s.dateTime(n.At), state.MarkedText(n.Exercise, n.Title), strconv.Itoa(int(r.Site)),
			r.Unit.String(), r.Name, r.Duty, result, s.meansOf(proof), s.dateTime(proof.At), proof.Note,
			s.dateTime(r.Overdue), r.Answers.Chinese()})
	}
	return rows
}

// resultOf returns the furthest step that is proved.
func resultOf(r state.Recipient) (string, state.Proof) {
	switch {
	case r.Confirmed.At != 0:
		return "已确认", r.Confirmed
	case r.Reached():
		return "已送达，未确认", r.Delivered
	case r.Unreachable == state.WarnedAgain:
		return "另有预警生效，未告知解除", state.Proof{}
	case r.Sent.At != 0 && r.Unreachable == "":
		return "已发出，没有回执", r.Sent
	}
	return "未送达", state.Proof{}
}

func (s *Sheet) meansOf(p state.Proof) string {
	switch p.Means {
	case state.ByPage:
		return "页面"
	case state.ByApp:
		return "对讲应用"
	case state.ByText:
		return "短信"
	case state.ByCall:
		return "电话"
	case state.ByRadio:
		return "对讲"
	case state.ByOperator:
		return s.PersonAt(p.Via, p.At) + "口头核实"
	}
	return string(p.Means)
}
