package appaccount

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *Accounts) allAnnotations(v *state.View) ([]state.Annotation, error) {
	s.annotationsMu.Lock()
	defer s.annotationsMu.Unlock()
	return s.annotations.Get(v, (*state.View).Annotations, "annotation")
}

// Picture returns what the person's phone would show.
func (a *takAccount) Picture() (tak.Picture, error) {
	p, err := state.Look(a.accounts.Record, a.readPicture)
	if err == nil && len(p.Units) > 0 {
		a.accounts.WatchLocations()
	}
	return p, err
}

func (a *takAccount) readPicture(v *state.View) (tak.Picture, error) {
	d, err := a.refresh(v)
	if err != nil || d.Feed {
		return tak.Picture{Name: d.Name, Feed: d.Feed}, err
	}
	vis := a.vis.Load()
	p := tak.Picture{Name: vis.Unit.Label() + " " + d.Name, Unit: vis.Unit.Number}
	for _, n := range slices.Sorted(maps.Keys(vis.Groups)) {
		_, noMember := v.Member(n, p.Unit)
		if g, err := v.Group(n); err == nil {
			p.Groups = append(p.Groups, tak.Group{Key: tak.KeyOf(n), Number: n, Name: g.Name, Member: noMember == nil})
		}
	}
	mates, err1 := a.accounts.Viewer.Teammates(v, vis)
	others := dispatch.Filter(slices.AppendSeq(slices.Clone(vis.Helped), maps.Keys(mates)),
		func(n fusion.Number) bool { return n != p.Unit })
	fixes, err2 := dispatch.FixesOf(v, others)
	for _, f := range fixes {
		p.Units = append(p.Units, tak.Unit{Key: tak.KeyOf(f.Unit), Name: labelOfUnit(v, f.Unit), Lat: f.Lat, Lon: f.Lon,
			Accuracy: f.Accuracy, At: f.At, Exercise: f.Exercise != ""})
	}
	alerts, err3 := v.OpenAlerts()
	p.Calling = a.isCalling(alerts)
	for _, x := range alerts {
		if !vis.SeesAlert(x) {
			p.Hidden = append(p.Hidden, x.ID)
		} else if x = followed(v, x); !vis.IsOwn(x.Unit) && x.Lat != nil && x.Lon != nil {
			p.Alerts = append(p.Alerts, tak.Alert{ID: x.ID, UnitKey: tak.KeyOf(x.Unit), Name: labelOfUnit(v, x.Unit),
				Text: x.Text, Lat: *x.Lat, Lon: *x.Lon, Exercise: x.Exercise != ""})
		}
	}
	addTasks(v, &p, alerts)
	site, _ := v.Site()
	p.Exercise, p.LastExercise = site.Exercise, a.lastExercise(v)
	p.InDanger = slices.ContainsFunc(alerts, func(x state.Alert) bool { return x.Unit == p.Unit && x.Exercise == "" })
	annotations, err4 := a.accounts.allAnnotations(v)
	for i, x := range annotations {
		if x.About == "" && vis.SeesAnnotation(x) && lacksDrawing(d, x) { // a pin means nothing without its thing
			p.Drawings = append(p.Drawings, &annotations[i])
		}
	}
	return p, cmp.Or(err1, err2, err3, err4)
}

// lastExercise is zero if it ended before the device was made, or so long ago that its end is no news.
func (a *takAccount) lastExercise(v *state.View) state.Exercise {
	since := max(a.device.At, state.MillisOf(a.accounts.Now().AddDate(0, 0, -7)))
	if list, _ := v.Exercises(0, 0, fusion.ID{}, 1); len(list) > 0 && (list[0].Ended == 0 || list[0].Ended >= since) {
		return list[0]
	}
	return state.Exercise{}
}

// lacksDrawing is false for a device's own drawing, until a dispatcher changes it.
func lacksDrawing(d state.TAKDevice, x state.Annotation) bool {
	return x.Danger || !slices.Contains(d.Drawings, x.ID) || d.IsCorrected(x)
}

func followed(v *state.View, x state.Alert) state.Alert {
	if f, err := v.Fix(x.Unit); err == nil {
		return x.Following(f)
	}
	return x
}

func labelOfUnit(v *state.View, n fusion.Number) string {
	u, _ := v.Unit(n) // without a name, its number is shown
	return cmp.Or(u.Label(), n.String())
}

// addTasks tells a device why it was put into temporary groups, which an app shows only as further contacts.
func addTasks(v *state.View, p *tak.Picture, open []state.Alert) {
	for _, listed := range p.Groups {
		g, noGroup := v.Group(listed.Number)
		_, noMember := v.Member(g.Number, p.Unit)
		if cmp.Or(noGroup, noMember) != nil || g.Kind != state.TemporaryGroup {
			continue
		}
		alert, noRescue := v.AlertOfRescue(g)
		caller, _ := v.Unit(alert.Unit)
		name := cmp.Or(partner.MaskNumbers(caller.Name), "求救人")
		t := inbox.Item{ID: alert.ID.Derive(listed.Key), Group: g.Number, Exercise: alert.Exercise}
		switch callsAgain := slices.ContainsFunc(open, func(x state.Alert) bool { return x.Unit == alert.Unit }); {
		case alert.Unit == p.Unit && alert.ClearedAt != 0: // the inbox tells the caller
			continue
		case noRescue != nil, alert.Unit == p.Unit: // "you were put into this group"
			t.Text = "值班室已把你编入临时组“" + listed.Name + "”，请在这个组里联系。"
		case alert.ClearedAt == 0: // "the duty room sends you to help"
			t.Text = "值班室派你支援 " + name + " 的紧急求救。"
		case callsAgain: // word of the earlier end would read as that of the new alert
			continue
		default: // "the rescue is over"
			t.At, t.Text = alert.ClearedAt, "支援结束：值班室已解除 "+name+" 的求救。"
			p.Cleared = append(p.Cleared, alert.ID)
		}
		p.Texts = append(p.Texts, t)
	}
}
