package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// GatewayState is the state of a gateway (网关) to a foreign system, at any node of the site.
type GatewayState struct {
	Name   string       `json:"name"` // as in the configuration
	Node   string       `json:"node"` // the node that it is connected to
	Kind   string       `json:"kind"` // dmr, mmdvm, analogue, beidou, satphone, …
	Device string       `json:"device,omitempty"`
	Port   string       `json:"port,omitempty"`
	Up     bool         `json:"up"`               // it works
	Idle   bool         `json:"idle,omitempty"`   // it waits for a device that isn't in use, such as a drone
	Since  state.Millis `json:"since,omitempty"`  // when it went up or down
	Signal string       `json:"signal,omitempty"` // as the device reports it
	Bars   int          `json:"bars"`             // signal strength, 0 to 5; -1: unknown
	// Fault is unplugged, no_answer, refused, no_card, no_signal, transmitter (it can't transmit), stuck (a carrier
	// blocks a channel), doubled (another device claims the same identity), wrong_device, misconfigured, overloaded,
	// a video source's fault, missed_call, no_credit, low_credit, no_balance (the balance isn't known), no_replies
	// (they can't be fetched), no_results (its listener is down), unchecked (its refusals can't be told from success),
	// restarted (an adapter's program has lately ended or hung), misbehaves (it has lately broken the protocol) or
	// not_sent (its last packet or text didn't leave). A service that wants no requests for a while has paused.
	Fault    string            `json:"fault,omitempty"`
	Why      string            `json:"why,omitempty"` // the fault in one line, and what to do
	Channels []GatewayChannel  `json:"channels"`      // its half-duplex channels
	Facts    []GatewayFact     `json:"facts"`         // what is known about the device
	Bad      map[string]uint64 `json:"bad,omitempty"` // input that couldn't be used, counted by reason

	Stations []GatewayStation `json:"stations,omitempty"` // of a shortwave radio: who hears whom
	Texts    bool             `json:"texts,omitempty"`    // it sends warnings as texts
}

// GatewayStation is what a data radio has learnt of another station since its start. It isn't authenticated.
type GatewayStation struct {
	Site    fusion.Site   `json:"site"`               // or the unit of a field terminal
	Call    string        `json:"call"`               // its call sign
	Heard   state.Millis  `json:"heard,omitempty"`    // when we last heard it
	HeardUs state.Millis  `json:"heard_us,omitempty"` // when it last showed that it hears us
	Silent  bool          `json:"silent,omitempty"`   // it has left our packets unanswered since
	Hears   []fusion.Site `json:"hears,omitempty"`    // our other stations that it has heard lately
}

// GatewayFact is something that is known about a device.
type GatewayFact struct {
	Name  string `json:"name"`  // what is known
	Value string `json:"value"` // its value, as text
}

// GatewayChannel is a gateway's half-duplex channel. It takes part in talk groups as a leg.
type GatewayChannel struct {
	Name    string          `json:"name"`               // the channel's name
	Unit    fusion.Number   `json:"unit"`               // the unit that it acts as
	Up      bool            `json:"up"`                 // it works
	Groups  []fusion.Number `json:"groups"`             // the most important first
	Nets    []string        `json:"nets"`               // the radio net of each group
	OwnKind bool            `json:"own_kind,omitempty"` // it can only carry speech of its own vocoder
	// Heard is the unverified name (未鉴权) of the radio user who is talking on the channel now.
	Heard   string        `json:"heard,omitempty"`
	Sends   string        `json:"sends,omitempty"`  // the talker whose speech is being transmitted now
	Group   fusion.Number `json:"group,omitempty"`  // the group in which Heard or Sends is talking
	Closed  string        `json:"closed,omitempty"` // why the radio user isn't heard in the group
	Last    state.Millis  `json:"last,omitempty"`   // when the channel last received speech
	Bursts  uint64        `json:"bursts"`           // bursts from the radios that a group heard
	Refused uint64        `json:"refused"`          // bursts from the radios that no group heard
	Sent    uint64        `json:"sent"`             // transmissions
	Failed  uint64        `json:"failed"`           // transmissions that didn't get on the air
}

// Kinds are the names for people of all that a server's kinds of transports bring.
type Kinds struct {
	Bearers  map[string]problem.Phrase `json:"bearers"`  // by a link's bearer
	Gateways map[string]problem.Phrase `json:"gateways"` // by a gateway's kind
	Handsets map[string]problem.Phrase `json:"handsets"` // by a presence's via, or a device's kind

	Traits map[string]GatewayTraits `json:"traits,omitempty"` // by a gateway's kind; not every kind has any
}

// GatewayTraits say how a kind of gateway is treated.
type GatewayTraits struct {
	AnyNode     bool   `json:"any_node,omitempty"`     // every node reaches the same service
	Unprobed    bool   `json:"unprobed,omitempty"`     // only sending shows whether it works
	Wired       bool   `json:"wired,omitempty"`        // a cable joins it to its node
	Intake      bool   `json:"intake,omitempty"`       // warnings come in by it
	Outlet      bool   `json:"outlet,omitempty"`       // warnings go out by it
	ListenFault string `json:"listen_fault,omitempty"` // its fault when it can't open its network port

	Loss problem.Phrase `json:"-"` // what is lost while it is down; the list of problems tells it
}
