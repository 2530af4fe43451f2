package doctor

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

var (
	nodeDown = problem.Kind{Name: "node_down", Urgent: true,
		What: say("节点 {0} 联系不上", "Node {0} doesn't answer"),
		Why: say("接在它上面的设备不能用；在线节点不过半时，人员、权限和设置不能修改。",
			"Its devices are lost, and people, rights and settings can be changed only while most nodes run."),
		Do: say("检查它的电源、网络和服务。机器损坏时见手册 replace-server.md。",
			"Check its power, network and service. If it is broken, see replace-server.md.")}
	nodeUnfit = problem.Kind{Name: "node_unfit",
		What: say("节点 {0} 未正常服务：{1}", "Node {0} doesn't serve fully: {1}"),
		Why:  say("其他节点出故障时，它可能接替不了。", "Failover to it may not work if another node fails."),
		Do: say("加入和追赶会自行完成；维护后运行 guantong node serve {0}；其他原因见其日志。",
			"Joining and catching up end by themselves. After a drain, run guantong node serve {0}. Else see its log.")}
	nodeMissing = problem.Kind{Name: "node_missing",
		What: say("移除节点后只剩两个节点", "Only two nodes are left after a removal"),
		Why: say("主节点一坏，另一个只能独自值守，不能修改人员和设置。",
			"If the leader fails, the other one goes on without a quorum: people and settings can't be changed."),
		Do: say("加入第三个节点，见手册 replace-server.md。", "Join a third node: see replace-server.md.")}
	nodeDegraded = problem.Kind{Name: "node_degraded",
		What: say("节点 {1} 报告异常：{0}", "Node {1} reports {0}"),
		Why:  say("部分功能可能不能使用。", "Some functions may fail."),
		Do: say("在该节点运行 guantong doctor，并查看其日志。",
			"Run guantong doctor at that node, and see its log.")}
)

var nodeStates = map[string]problem.Phrase{
	"joining": say("正在加入", "it is joining"), "behind": say("数据落后", "it is behind"),
	"draining": say("维护中", "it is drained"), "faulty": say("不能写入", "it can't write"),
}

func say(zh, en string) problem.Phrase { return problem.Say(zh, en) }

func timeOf(ms state.Millis) time.Time { return time.UnixMilli(int64(ms)) }

// Nodes returns the problems of a site's nodes. own is the status of the one that asks.
func Nodes(nodes []wire.NodeState, own wire.Status) (list []problem.Problem) {
	for _, n := range nodes {
		if n.Here {
			n.Status = &own
		}
		var troubles []problem.Problem
		if n.Status != nil && n.Reachable && n.State != "removed" {
			troubles = troublesOf(n.Node, n.Status.Degraded)
		}
		explained := slices.ContainsFunc(troubles, func(p problem.Problem) bool { return p.Urgent && p.Node != "" })
		if words, unfit := nodeStates[n.State]; unfit && !explained {
			list = append(list, nodeUnfit.Of(n.Node, words))
		} else if n.State == "unreachable" {
			list = append(list, nodeDown.Of(n.Node))
		}
		list = append(list, troubles...)
	}
	members := slices.DeleteFunc(slices.Clone(nodes), func(n wire.NodeState) bool { return n.State == "removed" })
	if len(members) == 2 && len(nodes) > 2 {
		list = append(list, nodeMissing.Of(""))
	}
	return list
}

func troublesOf(node string, words []string) (list []problem.Problem) {
	for _, word := range words {
		if slices.Contains(powerSteps, word) || (word == "disk_reserve" && slices.Contains(words, "disk_full")) {
			continue
		}
		isNamed := func(k problem.Kind) bool { return k.Name == word }
		if i := slices.IndexFunc(nodeTroubles, isNamed); i >= 0 {
			list = append(list, nodeTroubles[i].Of(node).At(node))
		} else if i := slices.IndexFunc(siteTroubles, isNamed); i >= 0 {
			list = append(list, siteTroubles[i].Of(""))
		} else {
			list = append(list, nodeDegraded.Of(word, node).At(node)) // a word of a later release
		}
	}
	return list
}

// NodeState says how a node is.
func NodeState(n wire.NodeState) problem.Phrase {
	switch {
	case n.State == "unreachable":
		return say("联系不上", "doesn't answer")
	case n.State == "island":
		return say("联系不上多数节点", "has no quorum")
	case n.State != "serving":
		return nodeStates[n.State]
	case n.Leader:
		return say("主节点", "leads")
	case n.Lag == nil:
		return say("尚未报告", "hasn't reported yet")
	case n.Role != "voter":
		return say("已同步，不参与表决", "has caught up, and doesn't vote")
	}
	return say("已同步，参与表决", "has caught up, and votes")
}

// CausesFirst puts causes before their symptoms, and leaves out the symptoms whose advice would lead astray.
func CausesFirst(list []problem.Problem) []problem.Problem {
	explains := map[string][]string{
		"clock_off": {"clock_untrusted"}, "address_changed": {"no_quorum"},
		"node_copied": {"no_quorum", "node_unfit"}, "leader_too_old": {"node_unfit"},
	}
	var vague []string
	causes, rest := []problem.Problem{}, []problem.Problem{}
	for _, p := range list {
		if vague = append(vague, explains[p.Kind]...); p.Urgent && explains[p.Kind] != nil {
			causes = append(causes, p)
		} else {
			rest = append(rest, p)
		}
	}
	isVague := func(p problem.Problem) bool { return slices.Contains(vague, p.Kind) }
	return slices.DeleteFunc(append(causes, rest...), isVague)
}
