package radios

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// Deps are what Reports need.
type Deps struct {
	Record    Record
	Namesakes *Namesakes                                 // decides whether a radio belongs to the unit with its number
	Raise     func(key string, alert func() state.Alert) // raises the alert of an alarm: escalation.Alarms.Raise
	Log       *slog.Logger
}

// Reports takes the positions and emergencies that radios and repeaters of a DMR system report.
type Reports struct {
	site    fusion.Site
	cfg     trunk370.Config
	people  owners.System
	deps    Deps
	fixes   *jobs.Backlog[uint32, trunk370.Fix] // by radio
	repeats chan trunk370.Alarm
}

// manyFixes is how many fixes may wait to be recorded before a radio's newer one replaces its older one.
const manyFixes = 64

// maxQueuedRepeats limits the repeated alarms that wait to be checked. Further ones are raised unchecked.
const maxQueuedRepeats = 64

// recordTimeout limits how long the record may take for a position.
const recordTimeout = 30 * time.Second

// NewReports makes the Reports of a system of this site. people are those who are known to carry a radio.
func NewReports(site fusion.Site, cfg trunk370.Config, people owners.System, d Deps) *Reports {
	return &Reports{site: site, cfg: cfg, people: people, deps: d,
		fixes: jobs.NewBacklog[uint32, trunk370.Fix](manyFixes), repeats: make(chan trunk370.Alarm, maxQueuedRepeats)}
}

// Located takes a position that a radio or repeater reports. It doesn't wait.
func (r *Reports) Located(f trunk370.Fix) { r.fixes.Put(f.Radio, f) }

// Run records the positions that radios report as those of their units, and checks repeated alarms.
func (r *Reports) Run(ctx context.Context) {
	for {
		select {
		case <-r.fixes.Ready():
			f := r.fixes.Take()
			for _, unit := range r.unitsAt(f.Radio) {
				if err := r.move(ctx, unit, f); err != nil {
					r.deps.Log.Warn("a radio's position was not taken", "gateway", r.cfg.Name, "radio", f.Radio,
						"unit", unit, "error", err)
				}
			}
		case a := <-r.repeats:
			if !r.hasOpenAlert(a) {
				r.Alarmed(a)
			}
		case <-ctx.Done():
			return
		}
	}
}

// theRepeater takes the place of a radio's number for the repeater itself.
const theRepeater = 0

// unitsAt returns the units that share a radio's location. For theRepeater, they are its slots' units.
func (r *Reports) unitsAt(radio uint32) (units []fusion.Number) {
	if radio != theRepeater {
		if unit := r.unitCarrying(radio); unit != 0 {
			return []fusion.Number{unit}
		}
		return nil
	}
	for _, slot := range r.cfg.Slots {
		if slot.Unit != 0 && !slices.Contains(units, slot.Unit) {
			units = append(units, slot.Unit)
		}
	}
	return units
}

// unitCarrying returns the unit that carries a radio, or 0 if that is unknown.
func (r *Reports) unitCarrying(radio uint32) fusion.Number {
	if unit := r.people.Unit(strconv.FormatUint(uint64(radio), 10)); unit != 0 {
		return unit
	}
	if n := fusion.Number(radio); n.Valid() && n.Site() == r.site &&
		r.deps.Namesakes.carries(n, r.groups(), time.Now()) {
		return n
	}
	return 0
}

// move records a unit's position, if the unit exists.
func (r *Reports) move(ctx context.Context, unit fusion.Number, f trunk370.Fix) error {
	if _, exists := state.Find(r.deps.Record, (*state.View).Unit, unit); !exists || input.NoFix(f.Latitude, f.Longitude) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	fix := state.Fix{Unit: unit, Lat: f.Latitude, Lon: f.Longitude, Accuracy: f.Accuracy, At: state.Millis(time.Now().UnixMilli())}
	r.deps.Namesakes.note(fix)
	return r.deps.Record.WriteOrHold(ctx, command.FixSet, fusion.ID{}, fix)
}

// Alarmed raises an alert for a radio's alarm.
func (r *Reports) Alarmed(a trunk370.Alarm) {
	key := fmt.Sprintf("radio %s %d %s%s", a.Gateway, a.Radio, a.Group, a.Text)
	r.deps.Raise(key, func() state.Alert { return r.alert(a) })
}

// typedSOS raises an alert with a text's words. unit is that of its slot.
func (r *Reports) typedSOS(id fusion.ID, t trunk370.Text, unit fusion.Number) {
	r.deps.Raise(id.String(), func() state.Alert {
		a := r.alert(trunk370.Alarm{Gateway: t.Gateway, Unit: unit, Group: t.Group, Radio: t.Radio, Text: t.Body})
		a.ID = id
		return a
	})
}

// AlarmedAgain raises an alert for a repeated alarm, unless the desks still show one. It doesn't wait.
func (r *Reports) AlarmedAgain(a trunk370.Alarm) {
	select {
	case r.repeats <- a:
	default:
		r.Alarmed(a)
	}
}

// hasOpenAlert reports whether the radio has an open alert, apart from those of exercises that have ended.
// It is false if the record can't be read.
func (r *Reports) hasOpenAlert(a trunk370.Alarm) bool {
	site, _ := state.Look(r.deps.Record, (*state.View).Site)
	open, _ := state.Look(r.deps.Record, (*state.View).OpenAlerts)
	device := state.RadioDevice(a.Radio, a.Gateway)
	return slices.ContainsFunc(open, func(x state.Alert) bool {
		return x.Device == device && (x.Exercise == "" || x.Exercise == site.Exercise)
	})
}

// alert returns the alert for the unit that carries the radio, or else for the unit of the slot. If the record
// knows neither, another slot's unit stands for the radio.
func (r *Reports) alert(a trunk370.Alarm) state.Alert {
	// In English: "[gateway] radio N has raised an emergency alarm (number not verified)".
	out := state.Alert{Group: a.Group, Text: fmt.Sprintf("【%s】电台 %d 发出紧急告警（号码未鉴权）", a.Gateway, a.Radio)}
	if a.Text != "" {
		out.Text = fmt.Sprintf("【%s】电台 %d（号码未鉴权）：%s", a.Gateway, a.Radio, inbox.Printable(a.Text))
	}
	out.Device = state.RadioDevice(a.Radio, a.Gateway)
	candidates := append([]fusion.Number{r.unitCarrying(a.Radio), a.Unit}, r.unitsAt(theRepeater)...)
	for _, unit := range candidates {
		if _, exists := state.Find(r.deps.Record, (*state.View).Unit, unit); exists {
			out.Unit = unit
			return out
		}
		out.Unit = cmp.Or(out.Unit, unit) // if the record knows none of them, the first is used
	}
	return out
}

func (r *Reports) groups() (list []fusion.Number) {
	for _, slot := range r.cfg.Slots {
		for _, g := range slot.Routes {
			list = append(list, g.Group)
		}
	}
	return list
}
