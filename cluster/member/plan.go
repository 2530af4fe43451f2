package member

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// A node's Wish is what the operator has asked of it: to serve, to drain (stay in the site, but not lead), or
// to be removed. Its Role is what it is now; a learner gets the log but has no vote.

// MaxVoters is the most nodes that vote. With more, every write would have to wait for more disks.
const MaxVoters = 5

// Server is one node in Raft's configuration.
type Server struct {
	ID, Address string
	Votes       bool
}

// Deed is an action of the leader.
type Deed uint8

// The deeds.
const (
	Nothing  Deed = iota
	Add           // to Raft's configuration, without a vote
	Promote       // give it a vote
	Demote        // take its vote
	Drop          // from Raft's configuration
	Record        // store its Role in the state
	HandOver      // hand leadership to Node
)

// Step is an action on a node.
type Step struct {
	Deed Deed
	Node string
	Role state.NodeRole // for Record
}

// Site is what the leader knows about its site.
type Site struct {
	Self    string
	Servers []Server        // Raft's configuration
	Nodes   []state.Node    // the nodes in the state; Wish says whether one is to serve, drain or leave
	Ready   map[string]bool // nodes that answer and have caught up, including the leader
	Silent  map[string]bool // nodes that don't answer
	Low     map[string]bool // nodes whose battery is nearly empty
}

// Next returns the next action. It depends only on the current situation, so another leader can continue
// where one died.
func Next(s Site) Step {
	for _, f := range []func(Site) Step{addJoined, recordRoles, adjustVoters, dropLeaving, stepDown} {
		if step := f(s); step.Deed != Nothing {
			return step
		}
	}
	return Step{}
}

func (s Site) server(id string) (Server, bool) {
	i := slices.IndexFunc(s.Servers, func(v Server) bool { return v.ID == id })
	if i < 0 {
		return Server{}, false
	}
	return s.Servers[i], true
}

func (s Site) node(id string) state.Node {
	i := slices.IndexFunc(s.Nodes, func(n state.Node) bool { return n.ID == id })
	if i < 0 {
		return state.Node{}
	}
	return s.Nodes[i]
}

// addJoined adds nodes that have joined with a token.
func addJoined(s Site) Step {
	for _, n := range s.Nodes {
		if _, in := s.server(n.ID); n.Role == state.NodeJoining && !in {
			return Step{Deed: Add, Node: n.ID}
		}
	}
	return Step{}
}

// recordRoles brings the nodes in the state in line with Raft's configuration.
func recordRoles(s Site) Step {
	for _, v := range s.Servers {
		role := state.NodeLearner
		if v.Votes {
			role = state.NodeVoter
		}
		if n := s.node(v.ID); n.Role != role || n.Address != v.Address {
			return Step{Deed: Record, Node: v.ID, Role: role}
		}
	}
	for _, n := range s.Nodes {
		if _, in := s.server(n.ID); !in && n.Role != state.NodeJoining && n.Role != state.NodeRemoved {
			return Step{Deed: Record, Node: n.ID, Role: state.NodeRemoved}
		}
	}
	return Step{}
}

// adjustVoters brings the number of voters to 1, 3 or 5. Two or four exist only between two steps, because an
// even number survives no more failures than the next smaller one: with two voters, the loss of either stops
// the site.
func adjustVoters(s Site) Step {
	wanted := Voters(s)
	for _, v := range s.Servers {
		if !v.Votes && slices.Contains(wanted, v.ID) {
			return Step{Deed: Promote, Node: v.ID}
		}
	}
	unfitFirst := slices.Clone(s.Servers)
	slices.SortStableFunc(unfitFirst, func(a, b Server) int { return cmp.Compare(s.fitness(a), s.fitness(b)) })
	for _, v := range unfitFirst { // the change itself needs the votes of the others
		if v.Votes && !slices.Contains(wanted, v.ID) && v.ID != s.Self {
			return Step{Deed: Demote, Node: v.ID}
		}
	}
	if me, _ := s.server(s.Self); me.Votes && !slices.Contains(wanted, s.Self) {
		return handOver(s, wanted) // the next leader demotes this node
	}
	return Step{}
}

// fitness puts a silent node below one that isn't ready, as none is just after an election.
func (s Site) fitness(v Server) int { return boolToInt(s.Ready[v.ID]) - boolToInt(s.Silent[v.ID]) }

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Voters returns the nodes that should vote. It prefers the leader, then the present voters, then nodes that
// are ready.
func Voters(s Site) []string {
	var eligible []Server
	for _, v := range s.Servers {
		// A voter stays eligible unless it is being removed. Any other node must be ready and not drained.
		wish := s.node(v.ID).Wish
		promotable := s.Ready[v.ID] && wish == state.WishServe
		if wish != state.WishRemove && (v.Votes || promotable) {
			eligible = append(eligible, v)
		}
	}
	slices.SortStableFunc(eligible, func(a, b Server) int {
		return cmp.Or( // the minus sorts true before false
			-cmp.Compare(boolToInt(a.ID == s.Self), boolToInt(b.ID == s.Self)),
			-cmp.Compare(boolToInt(a.Votes), boolToInt(b.Votes)),
			-cmp.Compare(s.fitness(a), s.fitness(b)),
			cmp.Compare(a.ID, b.ID))
	})
	count := min(len(eligible), MaxVoters)
	if count > 0 && count%2 == 0 {
		count-- // an odd number
	}
	var out []string
	for _, v := range eligible[:count] {
		out = append(out, v.ID)
	}
	return out
}

// dropLeaving removes nodes that are to leave and no longer vote.
func dropLeaving(s Site) Step {
	for _, v := range s.Servers {
		if s.node(v.ID).Wish == state.WishRemove && !v.Votes {
			return Step{Deed: Drop, Node: v.ID}
		}
	}
	return Step{}
}

// stepDown hands leadership over if the leader is to drain or its battery is nearly empty. A drained node
// keeps its vote, since the site may need it for a quorum while another node is down.
func stepDown(s Site) Step {
	if s.node(s.Self).Wish != state.WishDrain && !s.Low[s.Self] {
		return Step{}
	}
	return handOver(s, Voters(s))
}

// handOver picks the next leader. It picks one with a nearly empty battery only if the present leader has to
// go for another reason.
func handOver(s Site, candidates []string) Step {
	fallback := Step{}
	for _, id := range candidates {
		v, in := s.server(id)
		// Only another voter that is ready and stays in service can lead.
		otherVoter := in && v.Votes && id != s.Self
		if !otherVoter || !s.Ready[id] || s.node(id).Wish != state.WishServe {
			continue
		}
		if !s.Low[id] {
			return Step{Deed: HandOver, Node: id}
		}
		fallback = Step{Deed: HandOver, Node: id}
	}
	onlyForBattery := s.Low[s.Self] && s.node(s.Self).Wish == state.WishServe
	if onlyForBattery {
		return Step{} // another nearly empty battery is no gain
	}
	return fallback
}

// Why explains to people why a node doesn't vote. It returns "" if it does.
func Why(n state.Node, all []state.Node) string {
	if n.Role == state.NodeVoter {
		return ""
	}
	if n.Role != state.NodeLearner {
		return string(n.Role)
	}
	serving, voters := 0, 0
	for _, o := range all {
		if o.Role == state.NodeVoter {
			voters++
		}
		if (o.Role == state.NodeVoter || o.Role == state.NodeLearner) && o.Wish == state.WishServe {
			serving++
		}
	}
	switch {
	case n.Wish == state.WishDrain:
		return "drained"
	case voters >= MaxVoters:
		return "five nodes vote already: this one is a spare"
	case serving%2 == 0:
		return "an even number of voters is refused, as it survives no more than one fewer: another node must join"
	}
	return "catching up, or waiting for another node to catch up"
}
