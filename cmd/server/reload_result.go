package server

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
)

// changesOf compares the names of the gateways that a reload has stopped and started.
func changesOf(stopped, started []string) (list []wire.ReloadChange) {
	for _, name := range started {
		change := "added"
		if slices.Contains(stopped, name) {
			change = "changed"
		}
		list = append(list, wire.ReloadChange{Name: name, Change: change})
	}
	for _, name := range stopped {
		if !slices.Contains(started, name) {
			list = append(list, wire.ReloadChange{Name: name, Change: "removed"})
		}
	}
	return list
}

func (r *reloadSource) lastResult() wire.Reload {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last
}

// Last implements api.Reloader.
func (r *reloader) Last() wire.Reload {
	result := r.source.lastResult()
	result.Node, result.Changes = r.equipment.cfg.Node, slices.Clone(result.Changes)
	for i := range result.Changes {
		c := &result.Changes[i]
		if gw := r.equipment.gateways.Find(c.Name); gw != nil && c.Change != "removed" {
			c.State, c.Fault, c.Why = r.equipment.conditionOf(gw)
		}
	}
	return result
}

// conditionOf returns works, faulty or untried.
func (s *equipment) conditionOf(gw transports.Gateway) (condition, fault, why string) {
	st := s.gateways.State(gw)
	if isShownElsewhere := st.Kind == ""; isShownElsewhere {
		st = wire.GatewayState{}
		for _, other := range s.gateways.All() {
			if other.Name == gw.Name() && !st.Up {
				st = other
			}
		}
	}
	switch {
	case st.Fault != "" && st.Why != "": // a modem has a fault without a cause until its port was tried
		return "faulty", st.Fault, st.Why
	case st.Up && !st.Idle && s.hasAnswered(gw, st):
		return "works", "", ""
	}
	return "untried", "", ""
}

// hasAnswered is false for a gateway that counts as up only because nothing has failed yet.
func (s *equipment) hasAnswered(gw transports.Gateway, st wire.GatewayState) bool {
	if sms, ok := gw.(interface{ Answered() bool }); ok {
		return sms.Answered()
	}
	return st.Kind != "trunk" || s.telephony.sip.TrunkAnswered(st.Name)
}

var (
	// The cause isn't in the text, since it may quote the file, and problems leave the site.
	reloadRefused = problem.Kind{
		Name: "reload_refused",
		What: problem.Say("{0} 的配置文件未能重新加载", "The configuration file of {0} could not be reloaded"),
		Why: problem.Say("修改没有生效，服务器下次重启时也可能起不来。",
			"The changes aren't in force, and the server may fail at its next start."),
		Do: problem.Say("在该服务器上运行 guantong reload 查看原因，改正后再运行一次。",
			"Run guantong reload on that server to see why. Correct the file, and run it again."),
	}
	restartNeeded = problem.Kind{
		Name: "restart_needed",
		What: problem.Say("{0} 有配置项要重启才生效：{1}", "{0} needs a restart for these keys: {1}"),
		Why:  problem.Say("服务器仍在使用这些配置项的旧值。", "The server still uses their old values."),
		Do: problem.Say("在没有通话时运行 systemctl restart guantong；或改回原值，再运行 guantong reload。",
			"Run systemctl restart guantong when nobody talks. Or undo the change, and run guantong reload."),
	}
)

// reloadProblems reports a file that isn't wholly in force.
func (s *equipment) reloadProblems() []problem.Problem {
	last, node := s.reloader.source.lastResult(), s.cfg.Node
	switch {
	case last.Error != "", s.reloader.inForce.Load().failure != "":
		return []problem.Problem{reloadRefused.Of(node).At(node)}
	case len(last.Restart) > 0:
		return []problem.Problem{restartNeeded.Of(node, strings.Join(last.Restart, ", ")).At(node)}
	}
	return nil
}
