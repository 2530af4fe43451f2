package state

import "github.com/guantong-net/guantong/fusion/state/table"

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
	At      Millis `json:"at,omitempty"`      // set by Apply
	Node    string `json:"node,omitempty"`    // the node that used it
	Revoked Millis `json:"revoked,omitempty"` // set by Apply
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

// Nodes lists the nodes of the site by ID, including removed ones. A site of one node may have no entry for
// it.
func (v *View) Nodes() ([]Node, error) { return all[Node](v, table.Node.Key()) }

// TokenKnown reports whether a token with this hash was made at this site.
func (v *View) TokenKnown(hash []byte) (bool, error) { return v.has(table.Token.Named(string(hash))) }

// Node returns a node of the site.
func (v *View) Node(id string) (Node, error) {
	return one[Node](v, table.Node.Named(id), "node_unknown", "node")
}
