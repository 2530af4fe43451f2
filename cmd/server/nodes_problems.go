package server

import (
	"maps"
	"net"
	"slices"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

var addressChanged = problem.Kind{
	Name: "address_changed", Urgent: true,
	What: problem.Say("节点 {0} 的地址已由 {1} 变为 {2}，其他节点尚未确认",
		"Node {0} has moved from {1} to {2}, and the other nodes haven't confirmed that"),
	Why: problem.Say("节点互相找不到时，各自单独运行，互相看不到对方的消息和求救。",
		"While the nodes don't find each other, each works alone, and lacks the others' messages and SOS calls."),
	Do: problem.Say("启动所有节点，然后在任一节点上为其余每个节点执行 guantong node address 节点名 新地址:端口，"+
		"并检查防火墙。不要执行 recover。",
		"Start all nodes. At one of them run guantong node address NODE HOST:PORT for each of the others, "+
			"and check the firewall. Don't run recover."),
}

var addressGone = problem.Kind{
	Name: addressChanged.Name,
	What: problem.Say("节点 {0} 启动时的地址 {1} 已不在这台机器上",
		"Node {0} started at {1}, which its machine no longer has"),
	Why: problem.Say("其他节点、站点和野外终端无法呼叫它。", "Other nodes, sites and field terminals can't call it."),
	Do: problem.Say("检查网线。如果地址确已更改，请核对 nodes.listen 并重启服务，它会把新地址告知各方。",
		"Check its cable. If the address has changed, check nodes.listen and restart it: it then tells the others."),
}

var nodeCopied = problem.Kind{
	Name: "node_copied", Urgent: true,
	What: problem.Say("{1} 上运行的是节点 {0} 的副本，真正的节点在 {2}",
		"A copy of node {0} runs at {1}; the real node is at {2}"),
	Why: problem.Say("连到副本的人听不到别人，也收不到消息。", "People at the copy hear nobody, and get no messages."),
	Do: problem.Say("停止副本。如需增加服务器，请用空的数据目录和另一个节点名执行 guantong init -join。",
		"Stop the copy. To add a server, run guantong init -join with an empty data directory and a name of its own."),
}

var nodeForeign = problem.Kind{
	Name: "node_foreign", Urgent: true,
	What: problem.Say("节点 {0} 的地址 {1} 上应答的是另一个站点", "Another site answers at {1}, the address of node {0}"),
	Why: problem.Say("多半是它丢了数据，又被建成了新站点。连到它的人听不到别人。",
		"It has probably lost its data, and was set up anew. People there hear nobody."),
	Do: problem.Say("停止它，移走其数据目录，再按手册 replace-server.md 重新加入。",
		"Stop it, move its data directory away, and let it join again: see replace-server.md."),
}

var siteSecond = problem.Kind{
	Name: "site_second", Urgent: true,
	What: problem.Say("{0} 把本机当作它那个站点的节点来呼叫", "{0} calls this server as a node of its own site"),
	Why: problem.Say("本机可能丢了数据，又被建成了第二个站点。若是这样，连到本机的人听不到别人。",
		"This server may have lost its data and become a second site. People here would then hear nobody."),
	// The caller has proved nothing, so a healthy site may see this too.
	Do: problem.Say("先在对方机器上运行 guantong doctor。只有它也报告本机是另一个站点时，才照它的提示处理；否则不要动本机数据。",
		"Run guantong doctor on that machine. Follow its advice only if it reports this server as another site. "+
			"Otherwise leave this server's data alone."),
}

// foreignProblems reports a node that was set up as a site of its own, at whichever end this one is.
func (s *siteNodes) foreignProblems() (list []problem.Problem) {
	recorded, answers := s.recordedAddresses(), s.port.mux.ForeignAnswers()
	for _, node := range slices.Sorted(maps.Keys(recorded)) {
		if slices.Contains(answers, recorded[node]) {
			list = append(list, nodeForeign.Of(node, recorded[node]))
		}
	}
	if callers := s.port.mux.ForeignCallers(); len(callers) > 0 && len(recorded) <= 1 {
		list = append(list, siteSecond.Of(callers[0]))
	}
	return list
}

// moveGrace is how long a node may take to tell its new address.
const moveGrace = 8 * time.Second

// addressProblems reports a move that isn't complete, copies of nodes, and nodes that became sites.
func (s *siteNodes) addressProblems() (list []problem.Problem) {
	if s.port == nil {
		return nil
	}
	list = s.foreignProblems()
	for _, c := range s.greeter.Copies() {
		list = append(list, nodeCopied.Of(c.Node, c.Address, c.Original))
	}
	switch recorded := s.recordedAddresses()[s.cfg.Node]; {
	case s.greeter.Original() != "" || time.Since(s.started) < moveGrace:
	case recorded != "" && recorded != s.port.announce:
		list = append(list, addressChanged.Of(s.cfg.Node, recorded, s.port.announce))
	case s.cfg.Nodes.Announce == "" && isGone(s.port.announce):
		list = append(list, addressGone.Of(s.cfg.Node, s.port.announce))
	}
	return list
}

// isGone reports whether this machine has other IP addresses than the given one.
func isGone(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	if !ip.IsGlobalUnicast() {
		return false
	}
	own := datadir.OwnAddresses()
	return len(own) > 0 && !slices.Contains(own, ip.String())
}
