package dutyroom

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// SignoffSheets words the requests for a sign-off.
type SignoffSheets struct {
	Record  state.Record
	Signoff plan.SignoffConfig
	Now     func() time.Time
}

// List lists the requests that the actor may read, and what needs a sign-off at this site.
func (s *SignoffSheets) List(_ context.Context, by *dispatch.Actor) (wire.SignoffList, error) {
	return state.Look(s.Record, func(v *state.View) (wire.SignoffList, error) {
		out := wire.SignoffList{Items: []wire.SignoffInfo{}, Warnings: s.Signoff.Warnings, Levels: s.Signoff.Levels}
		all, err := v.Signoffs()
		for _, x := range dispatch.Filter(all, (&dispatch.Visibility{Actor: by}).SeesSignoff) {
			info, err := s.describe(v, by, x)
			if err != nil {
				return out, err
			}
			out.Items = append(out.Items, info)
		}
		return out, err
	})
}

func (s *SignoffSheets) describe(
	v *state.View, by *dispatch.Actor, x state.Signoff,
) (info wire.SignoffInfo, err error) {
	now := s.Now()
	info = wire.SignoffInfo{ID: x.ID, Object: x.Object, Title: x.Title, Author: plan.PersonName(v, x.By), At: x.At,
		Due: x.Due(state.MillisOf(now)), Exercise: x.Exercise, MaySign: by.Signs(x) && x.Rejected == nil,
		Rejected: x.Rejected}
	if info.Outdated, err = v.SignoffOutdated(x, state.MillisOf(now)); err != nil {
		return info, err
	}
	if by.SeesAll() {
		info.Signers = signersOf(v, x)
	}
	sheet := signoffSheet{view: v}
	if x.Notice != nil {
		info.Recording, err = x.Notice.Recording, sheet.addNotice(*x.Notice, now)
	} else {
		sheet.addLevel(x)
	}
	info.Lines = dispatch.NotNil(sheet.lines)
	return info, err
}

// signersOf returns the signers with their evidence, which is empty until they are listed.
func signersOf(v *state.View, x state.Signoff) (list []state.Recipient) {
	site, _ := v.Site()
	for _, n := range x.Signers {
		r, _, _ := v.Recipient(x.CallList(), site.Number, n)
		unit, _ := v.Unit(n)
		r.Unit, r.Name = n, unit.Name
		list = append(list, r)
	}
	return list
}

// signoffSheet words a request. The desk and the phone show the same lines.
type signoffSheet struct {
	view  *state.View
	lines []wire.SignoffLine
}

func (s *signoffSheet) add(label string, texts ...string) {
	if text := strings.Join(dispatch.Filter(texts, func(t string) bool { return t != "" }), "、"); text != "" {
		s.lines = append(s.lines, wire.SignoffLine{Label: label, Text: text})
	}
}

func (s *signoffSheet) addTime(label string, t time.Time) {
	if !t.IsZero() {
		s.add(label, t.In(fusion.Beijing()).Format("2006年1月2日15时04分"))
	}
}

func (s *signoffSheet) addNotice(n state.Notice, now time.Time) error {
	people, err := notify.Choose(s.view, n, notify.Config{}, now)
	divisions, divisionsErr := notify.Divisions(s.view)
	for _, id := range n.Replaces {
		earlier, _ := s.view.Notice(id)
		s.add("原预警", earlier.Title)
	}
	parts := 1
	if n.Kind.Warns() {
		parts = len(n.Warning.Parts)
	}
	for i := range parts {
		p := n.Part(i)
		if n.Kind.Warns() {
			s.add("灾种级别", cmp.Or(p.Text().Event, p.Hazard.Name())+p.Colour.Name())
		}
		s.add("区域", areaNames(p.Area, divisions)...)
		s.addTime("预计开始", p.Period.Onset)
		s.addTime("有效至", p.Period.End())
		for _, t := range p.Texts {
			s.add("发布单位", t.Issuer)
			s.add("标题", t.Headline)
			s.add("正文", t.Description)
			s.add("防御指南", t.Instruction)
		}
		const longestText = 4000 // characters; a gateway may take more than one SMS
		short := notify.ShortText(n, state.Recipient{Part: i}, notify.OneSMS)
		s.add("短信", short)
		if long := notify.ShortText(n, state.Recipient{Part: i}, longestText); long != short {
			s.add("长短信", long)
		}
		s.add("语音", notify.SpokenText(n, i))
	}
	s.addAudience(n, len(people))
	return cmp.Or(err, divisionsErr)
}

func (s *signoffSheet) addAudience(n state.Notice, people int) {
	s.add("通知", fmt.Sprintf("本站点 %d 人", people))
	s.add("限于职务", strings.ReplaceAll(strings.Join(n.Audience.Duties, "、"), "*", "所有责任人"))
	s.add("指定通知", s.names(slices.Concat(n.Audience.Groups, n.Audience.Units))...)
	s.add("播报", s.names(n.Audience.Announce)...)
	var sites []string
	for _, site := range n.Below {
		peer, _ := s.view.Peer(site)
		sites = append(sites, cmp.Or(peer.Name, fmt.Sprint("站点", site)))
	}
	s.add("下级站点", sites...)
}

func (s *signoffSheet) names(numbers []fusion.Number) (names []string) {
	for _, n := range numbers {
		unit, _ := s.view.Unit(n)
		group, _ := s.view.Group(n)
		names = append(names, cmp.Or(unit.Name, group.Name, n.String()))
	}
	return names
}

// areaNames names the area that counts, whatever the author has called it.
func areaNames(area warning.Area, known []notify.KnownDivision) (names []string) {
	nameOf := make(map[warning.Division]string)
	for _, d := range known {
		nameOf[d.Code] = d.Name
		if d.Own {
			nameOf[d.Code] = "本辖区全域" // the site's whole division
		}
	}
	for _, z := range area {
		for _, d := range z.Divisions {
			names = append(names, cmp.Or(nameOf[d], string(d)))
		}
		if shapes := len(z.Polygons) + len(z.Circles) + len(z.Lines); shapes > 0 {
			names = append(names, fmt.Sprintf("地图上圈定的 %d 处", shapes))
		}
	}
	return names
}

// addLevel lists the steps that a level would start.
func (s *signoffSheet) addLevel(x state.Signoff) {
	run, content := plans.RunAndPlan(s.view, x)
	if !x.Starts {
		s.add("当前级别", plan.LevelName(run.Level))
	}
	for _, l := range content.Levels {
		if l.Level == x.Level.Level {
			s.add("启动条件", l.Trigger)
			s.add("预案规定的签发人", l.Signer)
		}
	}
	after := state.PlanRun{Name: content.Name, Level: cmp.Or(x.Level.Level, run.Level)}
	for _, step := range content.Steps {
		if step.RunsOnChange(run.Level, x.Level.Level) {
			text := strings.Join(slices.Concat(step.To, step.At), "、") + "\n" + plan.Fill(step.Text, after)
			s.add(step.Title, cmp.Or(strings.TrimSpace(text), "按预案执行"))
		}
	}
}
