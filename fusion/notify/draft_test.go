package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestACancellationDoesNotRepeatAnExtension(t *testing.T) {
	s := newCounty(t)
	id := s.warn(warning.Red)
	id = s.write(func(w notify.Writer) (state.Notice, error) {
		return w.Extend(id, state.MillisOf(s.now().Add(24*time.Hour)))
	})
	id = s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, "") })
	at := warning.TimeInWords(s.notice(id).Warning.ID.Sent)
	if title := s.notice(id).Title; title != "松阳县"+at+"解除松阳县暴雨红色预警" {
		t.Error(title)
	}
}

func TestAShortTextNamesItsWarningWithoutLosingTheInstruction(t *testing.T) {
	s := newCounty(t)
	long := strings.Repeat("快", notify.OneSMS-3)
	const head = "松阳县1月1日08时00分发布松阳县"
	for want, d := range map[string]notify.WarningDraft{
		head + "台风红色预警：即将登陆 撤": {Headline: "速转移", Description: "即将登陆", Instruction: "撤"},
		head + "台风红色预警：速转移 撤":  {Headline: "速转移", Description: long, Instruction: "撤"},
		head + "台风红色预警：撤":      {Headline: long, Description: long, Instruction: "撤"},
		head + "台风红色预警：走":      {Description: long, Instruction: "走"},
		head + "：台风红色预警已发布 撤":  {Description: "台风红色预警已发布", Instruction: "撤"},
		"登陆 " + long:           {Description: "登陆", Instruction: long},
		head + "台风红色预警：快撤":     {Description: "即将登陆", Short: "快撤"},
	} {
		d.Hazard, d.Colour = "11B01", warning.Red
		if got := notify.ShortText(s.issueAtEight(d), state.Recipient{}, notify.OneSMS); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnUpdateForFewerPeopleThanItsWarningIsRefused(t *testing.T) {
	s := newCounty(t)
	s.do(command.UnitSet, state.Unit{Number: 10001, Name: "镇长", Kind: state.PersonUnit})
	s.do(command.UnitSet, state.Unit{Number: 10002, Name: "村长", Kind: state.PersonUnit})
	var everybody state.Audience
	officials, mayors := state.Audience{Duties: []string{"*"}}, state.Audience{Duties: []string{"镇长"}}
	one := state.Audience{NamedOnly: true, Units: []fusion.Number{10001}}
	two := state.Audience{NamedOnly: true, Units: []fusion.Number{10001, 10002}}
	for _, c := range []struct {
		earlier, next state.Audience
		refused       bool
	}{
		{everybody, one, true}, {everybody, officials, true}, {officials, mayors, true}, {officials, one, true},
		{two, one, true}, {two, officials, true},
		{one, two, false}, {mayors, mayors, false}, {mayors, officials, false}, {two, everybody, false},
	} {
		d := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: c.earlier}
		id := s.write(func(w notify.Writer) (state.Notice, error) { return w.Issue(d) })
		d.Audience, d.NewAudience = c.next, true
		_, err := state.Look(s, func(v *state.View) (state.Notice, error) {
			return notify.Writer{View: v, ID: s.newID(), Now: s.now()}.Update(id, d)
		})
		if (err != nil) != c.refused || (err != nil && fusion.ReasonOf(err) != "audience_narrowed") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
