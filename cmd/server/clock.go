package server

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/state"
)

// nodeClock is what this node knows about its wall clock.
type nodeClock struct {
	*core

	board *clocks.Board
	ranks atomic.Pointer[map[fusion.Site]int] // see siteRanks

	mu       sync.Mutex
	last     clocks.Verdict
	judgedAt time.Time

	followErr  error     // of the last attempt to set the clock
	followedAt time.Time // when the source last had a time
}

func (s *nodeClock) open(context.Context) error {
	s.ranks.Store(new(map[fusion.Site]int))
	s.followedAt = s.started
	s.board = clocks.NewBoard(clocks.Config{
		Node: s.cfg.Node, Follows: s.cfg.Clock.From == config.TimeFromParent, Wall: time.Now,
		Uptime: func() time.Duration { return time.Since(s.started) },
		Rank:   func(site fusion.Site) int { return (*s.ranks.Load())[site] },
	})
	return nil
}

// rankSites keeps the ranks up to date. The board can't read them itself: it is asked within views of the record.
func (s *nodeClock) rankSites(ctx context.Context) error {
	for range jobs.NowAndEvery(ctx, 2*time.Second) {
		if ranks, err := state.Look(s.node, s.siteRanks); err == nil {
			s.ranks.Store(&ranks)
		}
	}
	return nil
}

// siteRanks returns 1 for the sites above, and -1 for the children.
func (s *nodeClock) siteRanks(v *state.View) (map[fusion.Site]int, error) {
	place, _ := v.Place()
	peers, err := v.Peers()
	ranks, parents := make(map[fusion.Site]int), make(map[fusion.Site]fusion.Site)
	for _, p := range peers {
		if parents[p.Site] = p.Parent; p.Parent == s.cfg.Site.Number {
			ranks[p.Site] = -1
		}
	}
	for site := place.Parent; site != 0 && ranks[site] <= 0; site = parents[site] {
		ranks[site] = 1
	}
	return ranks, err
}

// verdict judges the clocks at most once a second, since every link asks.
func (s *nodeClock) verdict() clocks.Verdict {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.judgedAt) >= time.Second {
		s.last, s.judgedAt = s.board.Verdict(), time.Now()
	}
	v := s.last
	v.Site.Time += time.Since(s.judgedAt).Milliseconds()
	return v
}

// beidouTime returns the function that takes a Beidou terminal's time, or nil if that isn't wanted.
func (s *nodeClock) beidouTime() func(time.Time) {
	if s.cfg.Clock.From != config.TimeFromBeidou {
		return nil
	}
	return func(t time.Time) {
		s.board.Hear(clocks.Source{Beidou: true}, clocks.Reading{Time: t.UnixMilli()})
	}
}

// follow sets the machine's clock by the configured source.
func (s *nodeClock) follow(ctx context.Context) error {
	for range jobs.Every(ctx, 5*time.Second) {
		source := clocks.Source{Beidou: true}
		if s.cfg.Clock.From == config.TimeFromParent {
			place, _ := state.Look(s.node, (*state.View).Place)
			source = clocks.Source{Site: place.Parent}
		}
		step, err := s.board.Follow(source, setMachineClock)
		if err == nil && step != 0 {
			s.log.WarnContext(ctx, "the clock was set", "from", s.cfg.Clock.From, "by", step)
		}
		s.mu.Lock()
		s.followErr = nil
		if !errors.Is(err, clocks.ErrNoTime) {
			s.followErr, s.followedAt = err, time.Now()
		}
		s.mu.Unlock()
	}
	return nil
}

func setMachineClock(t time.Time) error {
	value := syscall.NsecToTimeval(t.UnixNano())
	return syscall.Settimeofday(&value)
}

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
