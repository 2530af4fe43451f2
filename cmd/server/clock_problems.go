package server

import (
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
)

var whyClocksMatter = problem.Say("消息和值班日志的时间会出错，登录和时限也可能失效。",
	"Messages and the duty log get wrong times, and log-ins and deadlines may fail.")

var clockOff = problem.Kind{
	Name: "clock_off",
	What: problem.Say("{1} {0} 的时钟{2}了 {3}", "The clock of {1} {0} is {3} {2}"),
	Why:  whyClocksMatter,
	Do: problem.Say("对照手机核实，然后在那台服务器上校时（timedatectl）。没有互联网时可配置 clock.from。",
		"Check it against a mobile phone, and set it on that server (timedatectl). Without internet, set clock.from."),
}

var clocksDiffer = problem.Kind{
	Name: "clocks_differ",
	What: problem.Say("{1} {0} 的时钟比节点 {4} {2} {3}，无法判断哪个准确",
		"Compared with node {4}, the clock of {1} {0} is {3} {2}; nothing shows which is right"),
	Why: whyClocksMatter,
	Do: problem.Say("对照手机核实两边的时间，校正不准的一个。",
		"Check both against a mobile phone, and set the wrong one."),
}

var stickDateOff = problem.Kind{
	Name: "stick_date_off",
	What: problem.Say("{1} {0} 最近一个 U 盘文件的时间比节点 {4} 的时钟{2} {3}",
		"Compared with the clock of node {4}, the last stick of {1} {0} is dated {3} {2}"),
	Why: whyClocksMatter,
	Do: problem.Say("如果 U 盘在路上没有走这么久，请对照手机核实两边的时间，校正不准的一个。",
		"Unless the stick was so long on its way, check both clocks against a mobile phone, and set the wrong one."),
}

var clockNotSet = problem.Kind{
	Name: "clock_not_set",
	What: problem.Say("节点 {0} 无法按 clock.from 校时：{1}", "Node {0} can't set its clock by clock.from: {1}"),
	Why:  whyClocksMatter,
	Do: problem.Say("检查上级站点的链路和时钟，或北斗天线。服务还需要 CAP_SYS_TIME 权限，见手册 clocks.md。",
		"Check the parent's link and clock, or the Beidou antenna. The service needs CAP_SYS_TIME: see clocks.md."),
}

// sourceSilence is how long the source of clock.from may be without a time.
const sourceSilence = time.Hour

// problems names the wrong clocks.
func (s *nodeClock) problems() (list []problem.Problem) {
	v := s.verdict()
	for _, d := range v.Wrong {
		list = append(list, s.describe(clockOff, d))
	}
	for _, d := range v.Undecided {
		list = append(list, s.describe(clocksDiffer, d))
	}
	for _, d := range s.board.OddFiles() {
		list = append(list, s.describe(stickDateOff, d))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.followErr != nil {
		return append(list, clockNotSet.Of(s.cfg.Node, s.followErr))
	}
	if s.cfg.Clock.From != "" && time.Since(s.followedAt) > sourceSilence {
		return append(list, clockNotSet.Of(s.cfg.Node, problem.Say("收不到可信的时间", "no credible time arrives")))
	}
	return list
}

func (s *nodeClock) describe(kind problem.Kind, d clocks.Difference) problem.Problem {
	name, owner, direction := d.Node, problem.Say("节点", "node"), problem.Say("快", "ahead")
	if d.Site != 0 {
		name, owner = s.data.SiteName(d.Site), problem.Say("站点", "site")
	}
	if d.Ahead < 0 {
		direction = problem.Say("慢", "behind")
	}
	return kind.Of(name, owner, direction, d.Ahead, s.cfg.Node)
}
