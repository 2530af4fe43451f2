package nodes

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Subject declares the site's nodes. A new node joins with a one-time token. Its role mirrors Raft's configuration,
// and its "wish" is an administrator's request that the node serves, is drained or is removed.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.NodeSet: apply.OnCommand[state.Node]{Run: setNode, Audit: "node.set", Class: apply.Housekeeping},
			command.NodeWish: apply.OnCommand[state.NodeWishChange]{
				Run: wishNode, Audit: "node.wish", Class: apply.Housekeeping,
			},
			command.NodeAnnounce: apply.OnCommand[state.NodeAddresses]{Run: announceNode},
			command.TokenAdd: apply.OnCommand[state.JoinToken]{
				Run: addToken, Audit: "node.token", Class: apply.Housekeeping,
				UsesNew: func(t state.JoinToken) bool { return t.At != 0 || t.Revoked != 0 },
			},
			command.TokenUse: apply.OnCommand[state.TokenUse]{
				Run: useToken, Audit: "node.join", Class: apply.Housekeeping,
			},
		},
		Events: apply.Events{"node": apply.EventOf[state.Node]},
	}
}

const (
	maxTokens              = 64                   // tokens that are remembered
	tokenKept state.Millis = 7 * 24 * 3600 * 1000 // after a token's end, so that a late node learns the reason
	maxNodes               = 16
	maxMedia               = 8
)

// addToken stores a token, and deletes those that ended long ago.
func addToken(c *apply.Change, t state.JoinToken) error {
	c.Target = "token"
	if len(t.Hash) != sha256.Size || t.Expires <= c.At() || t.Node != "" {
		return refuse.Bad("bad_token", "a token has a SHA-256 hash and an end in the future")
	}
	all := kv.List[state.JoinToken](c, table.Token.Key())
	kept := 0
	for _, old := range all {
		if old.Expires+tokenKept >= c.AsOf(old.At) {
			kept++
		} else {
			c.Delete(table.Token.Named(string(old.Hash)))
		}
	}
	if kept >= maxTokens {
		return fusion.E(fusion.Busy, "too_many_tokens", "%d tokens were made within a week", kept)
	}
	if kv.Has(c, table.Token.Named(string(t.Hash))) {
		return refuse.Conflict("token_known", "the token was made before")
	}
	if t.By = c.Cmd.By; state.IsUpgraded(c) {
		t.At = c.At()
	}
	c.Save(table.Token.Named(string(t.Hash)), t)
	return nil
}

// useToken accepts a token once, and adds its node in the role joining.
func useToken(c *apply.Change, u state.TokenUse) error {
	c.Target = u.Node
	if err := checkNode(u.Node, u.Address); err != nil {
		return err
	}
	t, _ := kv.Get[state.JoinToken](c, table.Token.Named(string(u.Hash)))
	if err := t.Refusal(c.AsOf(t.At)); err != nil {
		return err
	}
	all := kv.List[state.Node](c, table.Node.Key())
	live := 0
	for _, n := range all {
		if n.Role == state.NodeRemoved {
			continue
		}
		live++
		if n.ID == u.Node || n.Address == u.Address {
			return refuse.Conflict("node_taken", "node %s at %s is part of the site; remove it first", n.ID, n.Address)
		}
	}
	if live >= maxNodes {
		return refuse.Conflict("too_many_nodes", "a site has at most %d nodes", maxNodes)
	}
	t.Node = u.Node
	c.Save(table.Token.Named(string(t.Hash)), t)
	c.SaveNode(state.Node{ID: u.Node, Address: u.Address, Key: u.Key, Role: state.NodeJoining, Since: c.At()})
	return nil
}

// setNode records a node's role and address, which the leader reports from Raft's configuration. All other
// fields stay.
func setNode(c *apply.Change, n state.Node) error {
	c.Target = n.ID
	if err := checkNode(n.ID, n.Address); err != nil {
		return err
	}
	if !slices.Contains([]state.NodeRole{state.NodeLearner, state.NodeVoter, state.NodeRemoved}, n.Role) {
		return refuse.Bad("bad_role", "%q is no role that a node gets", n.Role)
	}
	old, there := kv.Get[state.Node](c, table.Node.Named(n.ID))
	if err := c.CheckRevision(there, old.Revision, n.Revision, "node"); err != nil {
		return err
	}
	n.Since, n.Key, n.Wish = old.Since, old.Key, old.Wish
	n.Console, n.Media = old.Console, old.Media
	if !there {
		n.Since = c.At()
	}
	c.SaveNode(n)
	return nil
}

func wishNode(c *apply.Change, w state.NodeWishChange) error {
	c.Target = w.Node
	if w.Wish != state.WishServe && w.Wish != state.WishDrain && w.Wish != state.WishRemove {
		return refuse.Bad("bad_wish", "%q can be wished of no node", w.Wish)
	}
	all := kv.List[state.Node](c, table.Node.Key())
	var node state.Node
	others := 0
	for _, n := range all {
		if n.ID == w.Node {
			node = n
		} else if n.Wish == state.WishServe && (n.Role == state.NodeVoter || n.Role == state.NodeLearner) {
			others++
		}
	}
	switch {
	case node.ID == "" || node.Role == state.NodeRemoved:
		return refuse.Missing("node_unknown", "no node %q in the site", w.Node)
	case w.Wish != state.WishServe && others == 0:
		return refuse.Conflict("last_node", "node %s is the last one that serves", w.Node)
	case node.Wish == state.WishRemove && w.Wish != state.WishRemove:
		return refuse.Conflict("node_leaving", "node %s is being removed", w.Node)
	}
	node.Wish = w.Wish
	c.SaveNode(node)
	return nil
}

// announceNode stores the addresses at which clients reach a node. If nothing has changed, there is no event.
func announceNode(c *apply.Change, a state.NodeAddresses) error {
	c.Target = a.Node
	if err := checkConsole(a.Console); err != nil {
		return err
	}
	if len(a.Media) > maxMedia {
		return refuse.Bad("bad_address", "a node has at most %d media addresses", maxMedia)
	}
	for _, m := range a.Media {
		if err := state.CheckName("media address", m); err != nil {
			return err
		}
	}
	n, there := kv.Get[state.Node](c, table.Node.Named(a.Node))
	if !there || n.Role == state.NodeRemoved {
		return refuse.Missing("node_unknown", "no node %q in the site", a.Node)
	}
	if n.Console == a.Console && slices.Equal(n.Media, a.Media) {
		return nil
	}
	n.Console, n.Media = a.Console, a.Media
	c.SaveNode(n)
	return nil
}

// checkConsole accepts an origin only in the form in which browsers write it. It goes into the console's Content
// Security Policy, so it must not smuggle anything else in.
func checkConsole(origin string) error {
	host, ok := strings.CutPrefix(origin, "https://")
	if !ok || host == "" || len(host) > 128 || strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") != "" {
		return refuse.Bad("bad_address", "a console's address is https://host:port, in small letters")
	}
	return nil
}

func checkNode(id, address string) error {
	if err := state.CheckName("node's name", id); err != nil {
		return err
	}
	return state.CheckName("node's address", address)
}
