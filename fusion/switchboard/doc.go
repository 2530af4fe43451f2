// Package switchboard decides where a telephone call goes, and what a dispatcher may do with it.
//
// An emergency number always leads outside, whoever dials it and whatever the site has under the same digits.
// Other calls from an extension go to a group, a unit or a position, or out by a trunk if the extension's
// class of service allows it. A call from outside goes to a position's queue, and only a dispatcher can let
// it into a group or connect it with another trunk. Calls are in memory. What remains of them is a
// state.CallRecord.
//
// Site connects the switchboards of a site's nodes: each node shows all calls and can act on them. If a node
// fails, its calls go on at another one, except those with a telephone line that no other node can take over.
//
// Transports implement Line and Dialler. Clients use Site and Switchboard. See DESIGN.md.
package switchboard
