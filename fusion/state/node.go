package state

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// nodeSubject declares the site's nodes.
func nodeSubject() subject {
	return subject{
		commands: commands{
			command.NodeSet: onCommand[Node]{run: (*change).setNode, audit: "node.set", class: Housekeeping},
			command.NodeWish: onCommand[NodeWishChange]{
				run: (*change).wishNode, audit: "node.wish", class: Housekeeping,
			},
			command.NodeAnnounce: onCommand[NodeAddresses]{run: (*change).announceNode},
			command.TokenAdd: onCommand[JoinToken]{
				run: (*change).addToken, audit: "node.token", class: Housekeeping,
				usesNew: func(t JoinToken) bool { return t.At != 0 },
			},
			command.TokenUse: onCommand[TokenUse]{run: (*change).useToken, audit: "node.join", class: Housekeeping},
		},
		events: events{"node": eventOf[Node]},
	}
}

// NodeRole is a node's role in the site's quorum.
type NodeRole string

// The roles.
const (
	NodeJoining NodeRole = "joining" // its token was accepted; the leader adds it next
	NodeLearner NodeRole = "learner" // it has or gets the record, and doesn't vote
	NodeVoter   NodeRole = "voter"   // it votes
	NodeRemoved NodeRole = "removed" // it isn't let in any more
)

// NodeWish is what an operator wants a node to do.
type NodeWish string

// The wishes.
const (
	WishServe  NodeWish = ""       // vote if the number of voters allows it
	WishDrain  NodeWish = "drain"  // follow the log, but neither vote nor lead, before a shutdown
	WishRemove NodeWish = "remove" // leave the site
)

// Node is one node of the site (节点), as the record knows it. Raft's configuration decides who votes; the
// leader keeps the two in agreement.
type Node struct {
	ID      string   `json:"node"`           // the node's name
	Address string   `json:"address"`        // host:port of the node port
	Role    NodeRole `json:"role"`           // whether it votes
	Wish    NodeWish `json:"wish,omitempty"` // the change that was requested for it
	// Key is the SHA-256 of its public key in hexadecimal. It is empty for the first node.
	Key   string `json:"key,omitempty"`
	Since Millis `json:"since"` // when it joined
	// Console is the address for clients that the node has announced: "https://host:port".
	Console  string   `json:"console,omitempty"`
	Media    []string `json:"media,omitempty"` // host:port of browsers' speech
	Revision uint64   `json:"revision"`        // rises with each change
}

// NodeAddresses is a node's own report of the addresses at which clients reach it.
type NodeAddresses struct {
	Node    string   `json:"node"`
	Console string   `json:"console"`
	Media   []string `json:"media,omitempty"`
}

// JoinToken lets one node join. Only the operator knows the token itself.
type JoinToken struct {
	Hash    []byte `json:"hash"` // SHA-256 of the token's secret
	Expires Millis `json:"expires"`
	By      string `json:"by,omitempty"`
	At      Millis `json:"at,omitempty"`   // set by Apply
	Node    string `json:"node,omitempty"` // the node that used it
}

// TokenUse asks to let a node join with a token.
type TokenUse struct {
	Hash    []byte `json:"hash"`
	Node    string `json:"node"`
	Address string `json:"address"`
	Key     string `json:"key"`
}

// NodeWishChange sets what an operator wants a node to do.
type NodeWishChange struct {
	Node string   `json:"node"`
	Wish NodeWish `json:"wish"`
}

const (
	maxTokens        = 64                   // tokens that are remembered
	tokenKept Millis = 7 * 24 * 3600 * 1000 // after a token's end, so that a late node learns the reason
	maxNodes         = 16
	maxMedia         = 8
)

// addToken stores a token, and deletes those that ended long ago.
func (c *change) addToken(t JoinToken) error {
	c.target = "token"
	if len(t.Hash) != sha256.Size || t.Expires <= c.at() || t.Node != "" {
		return bad("bad_token", "a token has a SHA-256 hash and an end in the future")
	}
	all := kv.List[JoinToken](c, tToken.Key())
	kept := 0
	for _, old := range all {
		if old.Expires+tokenKept >= c.asOf(old.At) {
			kept++
		} else {
			c.Delete(tToken.Named(string(old.Hash)))
		}
	}
	if kept >= maxTokens {
		return fusion.E(fusion.Busy, "too_many_tokens", "%d tokens were made within a week", kept)
	}
	if kv.Has(c, tToken.Named(string(t.Hash))) {
		return conflict("token_known", "the token was made before")
	}
	if t.By = c.cmd.By; isUpgraded(c) {
		t.At = c.at()
	}
	c.Save(tToken.Named(string(t.Hash)), t)
	return nil
}

// useToken accepts a token once, and adds its node in the role joining.
func (c *change) useToken(u TokenUse) error {
	c.target = u.Node
	if err := checkNode(u.Node, u.Address); err != nil {
		return err
	}
	t, there := kv.Get[JoinToken](c, tToken.Named(string(u.Hash)))
	switch {
	case !there:
		return fusion.E(fusion.NotAllowed, "token_unknown", "no such token was made at this site")
	case t.Node != "":
		return fusion.E(fusion.NotAllowed, "token_used", "node %s used the token", t.Node)
	case t.Expires <= c.asOf(t.At):
		return fusion.E(fusion.NotAllowed, "token_expired", "the token's time is over")
	}
	all := kv.List[Node](c, tNode.Key())
	live := 0
	for _, n := range all {
		if n.Role == NodeRemoved {
			continue
		}
		live++
		if n.ID == u.Node || n.Address == u.Address {
			return conflict("node_taken", "node %s at %s is part of the site; remove it first", n.ID, n.Address)
		}
	}
	if live >= maxNodes {
		return conflict("too_many_nodes", "a site has at most %d nodes", maxNodes)
	}
	t.Node = u.Node
	c.Save(tToken.Named(string(t.Hash)), t)
	c.saveNode(Node{ID: u.Node, Address: u.Address, Key: u.Key, Role: NodeJoining, Since: c.at()})
	return nil
}

// setNode records a node's role and address, which the leader reports from Raft's configuration. All other
// fields stay.
func (c *change) setNode(n Node) error {
	c.target = n.ID
	if err := checkNode(n.ID, n.Address); err != nil {
		return err
	}
	if !slices.Contains([]NodeRole{NodeLearner, NodeVoter, NodeRemoved}, n.Role) {
		return bad("bad_role", "%q is no role that a node gets", n.Role)
	}
	old, there := kv.Get[Node](c, tNode.Named(n.ID))
	if err := c.checkRevision(there, old.Revision, n.Revision, "node"); err != nil {
		return err
	}
	n.Since, n.Key, n.Wish = old.Since, old.Key, old.Wish
	n.Console, n.Media = old.Console, old.Media
	if !there {
		n.Since = c.at()
	}
	c.saveNode(n)
	return nil
}

func (c *change) wishNode(w NodeWishChange) error {
	c.target = w.Node
	if w.Wish != WishServe && w.Wish != WishDrain && w.Wish != WishRemove {
		return bad("bad_wish", "%q can be wished of no node", w.Wish)
	}
	all := kv.List[Node](c, tNode.Key())
	var node Node
	others := 0
	for _, n := range all {
		if n.ID == w.Node {
			node = n
		} else if n.Wish == WishServe && (n.Role == NodeVoter || n.Role == NodeLearner) {
			others++
		}
	}
	switch {
	case node.ID == "" || node.Role == NodeRemoved:
		return missing("node_unknown", "no node %q in the site", w.Node)
	case w.Wish != WishServe && others == 0:
		return conflict("last_node", "node %s is the last one that serves", w.Node)
	case node.Wish == WishRemove && w.Wish != WishRemove:
		return conflict("node_leaving", "node %s is being removed", w.Node)
	}
	node.Wish = w.Wish
	c.saveNode(node)
	return nil
}

// announceNode stores the addresses at which clients reach a node. If nothing has changed, there is no event.
func (c *change) announceNode(a NodeAddresses) error {
	c.target = a.Node
	if err := checkConsole(a.Console); err != nil {
		return err
	}
	if len(a.Media) > maxMedia {
		return bad("bad_address", "a node has at most %d media addresses", maxMedia)
	}
	for _, m := range a.Media {
		if err := checkName("media address", m); err != nil {
			return err
		}
	}
	n, there := kv.Get[Node](c, tNode.Named(a.Node))
	if !there || n.Role == NodeRemoved {
		return missing("node_unknown", "no node %q in the site", a.Node)
	}
	if n.Console == a.Console && slices.Equal(n.Media, a.Media) {
		return nil
	}
	n.Console, n.Media = a.Console, a.Media
	c.saveNode(n)
	return nil
}

// checkConsole accepts an origin only in the form in which browsers write it: pages may connect to it, so
// nothing else may get into their security policy.
func checkConsole(origin string) error {
	host, ok := strings.CutPrefix(origin, "https://")
	if !ok || host == "" || len(host) > 128 || strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") != "" {
		return bad("bad_address", "a console's address is https://host:port, in small letters")
	}
	return nil
}

func (c *change) saveNode(n Node) {
	n.Revision = c.nextSeq()
	c.Save(tNode.Named(n.ID), n)
	c.emit("node", n.ID, n)
}

func checkNode(id, address string) error {
	if err := checkName("node's name", id); err != nil {
		return err
	}
	return checkName("node's address", address)
}

// Nodes lists the nodes of the site by ID, including removed ones. A site of one node may have no entry for
// it.
func (v *View) Nodes() ([]Node, error) { return all[Node](v, tNode.Key()) }

// TokenKnown reports whether a token with this hash was made at this site.
func (v *View) TokenKnown(hash []byte) (bool, error) { return v.has(tToken.Named(string(hash))) }

// Node returns a node of the site.
func (v *View) Node(id string) (Node, error) {
	return one[Node](v, tNode.Named(id), "node_unknown", "node")
}
