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

func TestANarrowedUpdateGoesNoFurtherAndNoLessFarThanItsWarning(t *testing.T) {
	s := newCounty(t)
	s.do(command.UnitSet, state.Unit{Number: 10001, Name: "镇长", Kind: state.PersonUnit})
	d := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: state.Audience{Duties: []string{"*"}}}
	id := s.write(func(w notify.Writer) (state.Notice, error) { return w.Issue(d) })
	d.Audience = state.Audience{NamedOnly: true, Units: []fusion.Number{10001}}
	n := s.notice(s.write(func(w notify.Writer) (state.Notice, error) { return w.Update(id, d) }))
	forNamed, err := state.Look(s, func(v *state.View) (bool, error) { return v.OnlyForNamed(n) })
	if err != nil || forNamed || len(n.Audience.Duties) != 1 {
		t.Errorf("only for the named: %v, %+v, %v", forNamed, n.Audience, err)
	}
}
