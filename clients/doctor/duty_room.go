package doctor

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
)

var (
	nobodyOnDuty = problem.Kind{Name: "nobody_takes_sos", Urgent: true,
		What: say("本站没有人能接警", "Nobody could take an SOS at this site"),
		Why:  say("求救不会被任何人看到或听到。", "No human would see or hear a call for help."),
		Do: say("在“管理”中添加调度员账号和席位；或接好值班电话、填写 problems.mobiles、加入上级站点。",
			"Add a dispatcher's account and a position. Or add a duty telephone, problems.mobiles or a site above.")}
	dutyPhoneUnseen = problem.Kind{Name: "duty_phone_unseen",
		What: say("{1}的值班电话 {0} 从未上线", "Duty telephone {0} of {1} has never been online"),
		Why:  dutyPhoneDown.Why,
		Do: say("接好话机并完成注册；不用的，在“管理”中把它从席位上去掉。",
			"Connect and register it. If it isn't used, remove it from the position.")}
	peopleUnreachable = problem.Kind{Name: "people_unreachable",
		What: say("通讯录中有 {1} 人用任何方式都联系不上", "No means reaches {1} people in the address book"),
		Why:  say("他们收不到预警和叫应。", "They would get no warning and no call."),
		Do: say("在“联络检查”中查看名单：补上号码，或接入短信通道、电话中继。",
			"The page Reachability names them. Add their numbers, or connect a text gateway or a trunk.")}
	helpUntaken = problem.Kind{Name: "help_untaken", Urgent: true,
		What: say("有求救或消息无人接警", "Nobody has taken a call for help, or read a text"),
		Why:  say("值班室可能没有人。", "The duty room may be empty."),
		Do:   say("立即打开调度台接警，或电话通知值班员。", "Take it at a console now, or telephone the dispatcher.")}
)

// DutyRoom says by which ways a call for help reaches a human.
type DutyRoom struct {
	Dispatcher, Position bool // the site has an enabled account that may take alerts, and a desk for it
	DutyPhone            bool // one has registered, now or earlier
	DutyMobile           bool // a gateway can text one of problems.mobiles
	SiteAbove            bool
	DutyPhoneOnline      bool
}

// CanTakeSOS reports whether anybody would learn of an SOS.
func (d DutyRoom) CanTakeSOS() bool {
	return (d.Dispatcher && d.Position) || d.DutyPhone || d.DutyMobile || d.SiteAbove
}

// Readiness returns the problems of a site that would fail its people. unreachable counts those without any means.
func Readiness(d DutyRoom, unreachable int) (list []problem.Problem) {
	if !d.CanTakeSOS() {
		list = append(list, nobodyOnDuty.Of(""))
	}
	if unreachable > 0 {
		list = append(list, peopleUnreachable.Of("", unreachable))
	}
	return list
}

// UnseenDutyPhone returns the problem of a position whose duty telephone has never registered.
func UnseenDutyPhone(p state.Position) problem.Problem {
	return dutyPhoneUnseen.Of(p.DutyPhone.String(), p.Name)
}

// UntakenHelp returns one problem while the duty telephones ring for a real alert, so that the duty mobiles are told.
func UntakenHelp(open []state.Alert) []problem.Problem {
	rings := func(a state.Alert) bool {
		return a.State == state.AlertRaised && a.Stage >= escalation.DutyPhone && a.Exercise == ""
	}
	if i := slices.IndexFunc(open, rings); i >= 0 {
		return []problem.Problem{helpUntaken.Of("").From(time.UnixMilli(int64(max(open[i].Raised, open[i].Came))))}
	}
	return nil
}
