package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	statusLasts       Millis = 24 * 3600_000 // people forget to take a status back
	statusRepeatAfter Millis = 10 * 60_000   // the same status isn't logged again sooner
)

// personStatusSubject declares what people in the field say that they are doing.
func personStatusSubject() subject {
	return subject{
		commands: commands{
			command.PersonStatusSet: onCommand[PersonStatus]{
				run: (*change).setPersonStatus, class: Holdable,
			},
			command.SupportHandle: onCommand[SupportHandling]{
				run: (*change).handleSupport, class: Holdable,
			},
		},
		events: events{"person_status": eventOf[PersonStatus]},
	}
}

// Activity is what a person is doing.
type Activity string

// The activities.
const (
	OnStandby    Activity = "standby"       // 待命
	EnRoute      Activity = "en_route"      // 出动
	OnScene      Activity = "on_scene"      // 到场
	NeedsSupport Activity = "needs_support" // 需要支援
)

// inChinese returns the duty log's word for an activity, or "" if there is no such activity.
func (a Activity) inChinese() string {
	return map[Activity]string{OnStandby: "待命", EnRoute: "出动", OnScene: "到场", NeedsSupport: "需要支援"}[a]
}

// PersonStatus is the activity that a person has last chosen. It stays at this site.
type PersonStatus struct {
	Unit     fusion.Number `json:"unit"`               // the person's number
	Activity Activity      `json:"activity"`           // what the person is doing
	At       Millis        `json:"at"`                 // when it was chosen, which may be long before it arrived
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// HandledBy is the dispatcher who has dealt with a need for support.
	HandledBy string `json:"handled_by,omitempty"`
}

// Current reports whether a status still holds. It lapses after a day, or with its exercise.
func (x PersonStatus) Current(now Millis, exercise string) bool {
	return now-x.At < statusLasts && (x.Exercise == "" || x.Exercise == exercise)
}

// AwaitsSupport reports whether the person needs support, and no dispatcher has dealt with that.
func (x PersonStatus) AwaitsSupport() bool { return x.Activity == NeedsSupport && x.HandledBy == "" }

// SupportHandling says that a dispatcher has dealt with the need that a unit stated at a certain time.
type SupportHandling struct {
	Unit fusion.Number `json:"unit"`
	At   Millis        `json:"at"`
}

func (c *change) setPersonStatus(x PersonStatus) error {
	c.target = x.Unit.String()
	if x.Activity.inChinese() == "" {
		return bad("bad_activity", "an activity is standby, en_route, on_scene or needs_support")
	}
	if !kv.Has(c, tUnit.Of(x.Unit)) {
		return missing("unit_unknown", "no unit %s", x.Unit)
	}
	if x.At <= 0 || x.At > c.at() {
		x.At = c.at()
	}
	x.Exercise, x.HandledBy = "", ""
	if x.Activity != NeedsSupport { // that may be real, and its message carries the mark if it isn't
		x.Exercise = c.self().Exercise
	}
	old, _ := kv.Get[PersonStatus](c, tPersonStatus.Of(x.Unit))
	c.savePersonStatus(x)
	if old.Activity == x.Activity && old.Exercise == x.Exercise && old.HandledBy == "" &&
		x.At-old.At < statusRepeatAfter {
		return nil
	}
	remark := ""
	if minutes := (c.at() - x.At) / 60_000; minutes > 0 {
		remark = fmt.Sprintf("（%d 分钟前，延迟送达）", minutes) // "(so many minutes ago, delivered late)"
	}
	c.logStatus(x, remark)
	return nil
}

func (c *change) handleSupport(h SupportHandling) error {
	c.target = h.Unit.String()
	x, _ := kv.Get[PersonStatus](c, tPersonStatus.Of(h.Unit))
	if x.Activity != NeedsSupport || x.At != h.At {
		return fusion.E(fusion.Conflict, "status_changed", "the person has chosen a status since; look at that first")
	}
	if x.HandledBy == "" {
		x.HandledBy = c.cmd.By
		c.savePersonStatus(x)
		c.logStatus(x, "（已处置）") // "(dealt with)"
	}
	return nil
}

func (c *change) savePersonStatus(x PersonStatus) {
	c.Save(tPersonStatus.Of(x.Unit), x)
	c.emit("person_status", x.Unit.String(), x)
}

// logStatus writes a status into the duty log. The entry has the name, since it outlasts the unit.
func (c *change) logStatus(x PersonStatus, remark string) {
	u, _ := kv.Get[Unit](c, tUnit.Of(x.Unit))
	c.saveEntry(Entry{ID: c.opID("status"), Kind: StatusEntry, Text: u.Label() + "：" + x.Activity.inChinese() + remark})
}

// dropPersonStatus deletes the status of a deleted unit.
func (c *change) dropPersonStatus(unit fusion.Number) {
	if kv.Has(c, tPersonStatus.Of(unit)) {
		c.Delete(tPersonStatus.Of(unit))
		c.emitDeleted("person_status", unit.String())
	}
}

// movePersonStatus keeps the later status of two merged entries.
func (c *change) movePersonStatus(from, into fusion.Number) {
	x, _ := kv.Get[PersonStatus](c, tPersonStatus.Of(from))
	if kept, _ := kv.Get[PersonStatus](c, tPersonStatus.Of(into)); x.At > kept.At {
		x.Unit = into
		c.savePersonStatus(x)
	}
	c.dropPersonStatus(from)
}

// PersonStatuses lists the statuses by unit.
func (v *View) PersonStatuses() ([]PersonStatus, error) {
	return all[PersonStatus](v, tPersonStatus.Key())
}

// PersonStatus returns a unit's status.
func (v *View) PersonStatus(unit fusion.Number) (PersonStatus, error) {
	return one[PersonStatus](v, tPersonStatus.Of(unit), "unit_unknown", "status of the unit")
}
