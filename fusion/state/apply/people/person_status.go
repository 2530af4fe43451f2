package people

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A person in the field reports a status: on standby, en route, on scene, or in need of support. The record keeps
// the latest one, and the duty log the changes.

const statusRepeatAfter state.Millis = 10 * 60_000 // the same status isn't logged again sooner

func setPersonStatus(c *apply.Change, x state.PersonStatus) error {
	c.Target = x.Unit.String()
	if inChinese(x.Activity) == "" {
		return refuse.Bad("bad_activity", "an activity is standby, en_route, on_scene or needs_support")
	}
	if !kv.Has(c, table.Unit.Of(x.Unit)) {
		return refuse.Missing("unit_unknown", "no unit %s", x.Unit)
	}
	if x.At <= 0 || x.At > c.At() {
		x.At = c.At()
	}
	x.Exercise, x.HandledBy = "", ""
	if x.Activity != state.NeedsSupport { // a request for support may be real even during an exercise
		x.Exercise = c.Self().Exercise
	}
	old, _ := kv.Get[state.PersonStatus](c, table.PersonStatus.Of(x.Unit))
	// A phone that was offline may bring an earlier status, which must not take a request for support back.
	isEarlier := x.At < old.At && !c.FromWrongClock(old.At) && x.Activity != state.NeedsSupport
	if !isEarlier || old.Activity != state.NeedsSupport || !state.IsUpgraded(c) {
		savePersonStatus(c, x)
	}
	unchanged := old.Activity == x.Activity && old.Exercise == x.Exercise && old.HandledBy == ""
	if unchanged && x.At-old.At < statusRepeatAfter {
		return nil
	}
	remark := ""
	if minutes := (c.At() - x.At) / 60_000; minutes > 0 {
		remark = fmt.Sprintf("（%d 分钟前，延迟送达）", minutes) // "(so many minutes ago, delivered late)"
	}
	logStatus(c, x, remark)
	return nil
}

// inChinese returns the duty log's word for an activity, or "" if there is no such activity.
func inChinese(a state.Activity) string {
	return map[state.Activity]string{state.OnStandby: "待命", state.EnRoute: "出动", state.OnScene: "到场",
		state.NeedsSupport: "需要支援"}[a]
}

// handleSupport notes that a dispatcher has taken a request for support.
func handleSupport(c *apply.Change, h state.SupportHandling) error {
	c.Target = h.Unit.String()
	x, _ := kv.Get[state.PersonStatus](c, table.PersonStatus.Of(h.Unit))
	if x.Activity != state.NeedsSupport || x.At != h.At {
		return fusion.E(fusion.Conflict, "status_changed", "the person has chosen a status since; look at that first")
	}
	if x.HandledBy == "" {
		x.HandledBy = c.Cmd.By
		savePersonStatus(c, x)
		remark := "（已接手）" // "(taken)": the request stays open as a matter, which ends later
		if !state.IsUpgraded(c) {
			remark = "（已处置）" // "(dealt with)"
		}
		logStatus(c, x, remark)
	}
	return nil
}

func savePersonStatus(c *apply.Change, x state.PersonStatus) {
	c.Save(table.PersonStatus.Of(x.Unit), x)
	c.Emit("person_status", x.Unit.String(), x)
}

// logStatus writes a status into the duty log. The entry has the name, since it outlasts the unit.
func logStatus(c *apply.Change, x state.PersonStatus, remark string) {
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(x.Unit))
	c.SaveEntry(state.Entry{ID: c.OpID("status"), Kind: state.StatusEntry,
		Text: u.Label() + "：" + inChinese(x.Activity) + remark})
}

// dropPersonStatus deletes the status of a deleted unit.
func dropPersonStatus(c *apply.Change, unit fusion.Number) {
	if kv.Has(c, table.PersonStatus.Of(unit)) {
		c.Delete(table.PersonStatus.Of(unit))
		c.EmitDeleted("person_status", unit.String())
	}
}

// movePersonStatus keeps the later status when two units are merged.
func movePersonStatus(c *apply.Change, from, into fusion.Number) {
	x, _ := kv.Get[state.PersonStatus](c, table.PersonStatus.Of(from))
	if kept, _ := kv.Get[state.PersonStatus](c, table.PersonStatus.Of(into)); x.At > kept.At {
		x.Unit = into
		savePersonStatus(c, x)
	}
	dropPersonStatus(c, from)
}
