package matters

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file applies the commands about a matter: take it, pass it on, end it, and say that its caller is safe. Their
// payload is a matter.Deed. A matter.Book holds the matters that a command changes, until closeBook stores them.

// onMatter makes a command of run: it finds the matter that the payload names, and stores it afterwards.
func onMatter(
	run func(*apply.Change, *matter.Book, *matter.Matter, matter.Deed) error,
) func(*apply.Change, matter.Deed) error {
	return func(c *apply.Change, d matter.Deed) error {
		b := bookOf(c)
		closeBook(c, b) // first finish the work on matters that earlier commands had no room for
		m := b.Matter(d)
		if m == nil {
			return refuse.Missing("matter_unknown", "no matter %s", d.Matter)
		}
		err := run(c, b, m, d)
		c.Target = m.ID.String()
		if err == nil {
			closeBook(c, b)
		}
		return err
	}
}

// take takes the parts that have no command of their own for that, such as missed calls: see dutyroom.Matters.
func take(c *apply.Change, b *matter.Book, m *matter.Matter, d matter.Deed) error {
	if m.State != matter.Ended {
		b.Take(m, c.Cmd.By, d.News)
	}
	return nil
}

func pass(c *apply.Change, b *matter.Book, m *matter.Matter, d matter.Deed) error {
	to, err := c.User(d.To)
	switch {
	case err != nil:
		return err
	case to.Disabled || !to.Dispatches():
		return refuse.Bad("not_a_dispatcher", "%s is no dispatcher", d.To)
	case m.State != matter.Taken:
		return refuse.Conflict("matter_not_taken", "only a matter that is taken can be passed on")
	}
	c.Detail = m.TakenBy + " to " + d.To
	b.Pass(m, d.To)
	return nil
}

func end(c *apply.Change, b *matter.Book, m *matter.Matter, d matter.Deed) error {
	if err := cmp.Or(state.CheckText(d.Result), m.CheckSeen(d.News)); err != nil {
		return err
	}
	isOpenAlert := func(p matter.Part) bool { return p.Object == matter.AlertObject && !p.Over }
	for _, p := range m.Parts {
		if isOpenAlert(p) {
			c.EndAlert(p.ID, d.Result)
		}
	}
	addResult(c, m, d.Result, slices.ContainsFunc(m.Parts, isOpenAlert))
	b.End(m, matter.Result{By: c.Cmd.By, At: c.At(), Text: d.Result})
	return nil
}

// addResult keeps a result, and writes it into the duty log unless an alert brings it there.
func addResult(c *apply.Change, m *matter.Matter, text string, isInAlert bool) {
	isSame := func(r matter.Result) bool { return r.By == c.Cmd.By && r.Text == text }
	if slices.ContainsFunc(m.Results, isSame) {
		return
	}
	r := matter.Result{By: c.Cmd.By, At: c.At(), Text: text}
	m.AddResult(r)
	if !isInAlert {
		logResult(c, *m, r)
	}
}

func logResult(c *apply.Change, m matter.Matter, r matter.Result) {
	unit, _ := kv.Get[state.Unit](c, table.Unit.Of(m.Unit))
	incident, _ := kv.Get[state.Incident](c, table.Incident.OfID(m.Incident))
	line := "办结" + inChinese[m.Kind] // "ended:"
	if about := cmp.Or(unit.Label(), incident.Title); about != "" {
		line += "（" + about + "）"
	}
	if r.Text != "" {
		line += "：" + r.Text
	}
	c.PutEntry(state.Entry{ID: c.OpID("result").Derive(m.ID.String()), At: r.At, Kind: state.NoteEntry, By: r.By, Text: line,
		Position: m.Position, Exercise: m.Exercise})
}

// inChinese has the duty log's word for each kind of matter.
var inChinese = map[matter.Kind]string{
	matter.SOS: "求救", matter.Plea: "疑似求救", matter.Casualties: "伤亡报告", matter.Zone: "危险区告警",
	matter.Support: "支援请求", matter.CallOff: "未送达的解除令", matter.Text: "消息", matter.MissedCall: "未接来电",
	matter.Report: "报告",
}

// saySafe notes that the caller says they are safe. Only a dispatcher ends the matter, since a caller may be mistaken.
func saySafe(c *apply.Change, b *matter.Book, m *matter.Matter, _ matter.Deed) error {
	// The command may have waited at a node without a quorum, while the person called for help again.
	isOutdated := c.IsHandedIn() && b.HasCallAfter(m, c.At())
	if m.State != matter.Ended && m.Safe == 0 && !isOutdated {
		m.Safe = c.At()
	}
	return nil
}
