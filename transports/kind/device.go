package kind

import (
	"context"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports"
)

// Device is one thing in the configuration: a modem, a radio, an account at an operator. Only Name and Open are
// required.
type Device struct {
	Name string // unique on the node
	Key  string // where it stands in the configuration; Each sets it
	// Settings are compared at a reload, with the content of the files that their keys "…_file" name. The device
	// is replaced if they differ. Each sets them to the device's entry.
	Settings any
	// Open creates the device's parts. A reload first calls it on trial and drops the result, so ports and
	// programs are opened in Run, and again after a fault.
	Open func(Host) (Parts, error)

	Flaw  error    // "config check" refuses it, but a server starts all the same
	Notes []string // "config check" prints them

	Texts      bool           // it has a Texter, so warnings_out.text_order may name it
	Handsets   handset.Config // the people behind it, for the console; By and Via must be set
	Neighbours []Neighbour    // the other ends of its thin links; the checkup probes each
	Phone      *Phone         // it is a telephone

	// Dials reports whether its Bearer dials an address of an enrolled site. The checkup then expects a link.
	Dials    func(address string) bool
	Announce []string // its own addresses, with their scheme, for other sites
	// LearnsPeers says that it is described anew when Node.Relatives change.
	LearnsPeers bool
	Modem       string // names its Bearer's hardware if each node has its own; else any node's link serves the site

	Net  string        // the radio net whose frequency it uses
	Turn time.Duration // how long it may keep Net for data: see Host.Turn

	Codec2    bool // its links are so slow that speech needs Codec2
	TellsTime bool // it calls Host.Time
}

// Phone is a device that is dialled like a trunk. Its first gateway is a switchboard.Dialler.
type Phone struct {
	Entry fusion.Number // gets the calls from outside
	Audio bool          // it carries speech, and not only texts
	Keys  bool          // its far end takes the floor with * and #
}

// Neighbour is the other end of a thin link.
type Neighbour struct {
	Site    fusion.Site // or a field terminal
	Address string      // its card, number or call sign; the link's Remote ends with it
}

// Parts are what an open device consists of. Each may be missing. The server runs them all until it stops, or a
// reload replaces the device.
type Parts struct {
	// Gateways are shown in the console, and their faults are problems. A transports.Tester among them answers
	// "gateway test", and the checkup calls each radio channel. A capture.Source answers "gateway capture". The first
	// has the device's name.
	Gateways []transports.Gateway

	Bearer  transports.Bearer
	Thin    transports.ThinBearer
	Bundles []transports.BundleBearer

	Texter notify.Texter // sends warnings, call lists and the checkup's texts
	Desk   *handset.Desk // from Host.Desk, if Device.Handsets are to get their messages and orders

	Shown   []Shown
	Jobs    []func(context.Context) // anything else that runs
	Handler http.Handler            // gets the requests to /gateways/NAME/ at the console's port, and authenticates them
	Metrics []Metric                // those of a list's entry get the label "gateway"
	More    []any                   // the server finds these, and the Gateways, by their optional interfaces

	InCall  func() bool     // a reload waits while it reports true
	Succeed func(old Parts) // takes over from the device that a reload has replaced, before this one runs
	Close   func()          // releases what Open has taken, if the device is replaced or never runs
}

// Shown is listed among the gateways, but has nothing to run: a bearer's peer, a trunk.
type Shown struct {
	Name   string
	Suffix string // is added to a name that a gateway has
	State  func() transports.GatewayState
}

// Metric is a number for Prometheus.
type Metric struct {
	Name  string // without "guantong_"; a counter's ends in "_total"
	Help  string
	Value func() float64
}

// Counter returns a metric that only grows.
func Counter(name, help string, value func() uint64) Metric {
	return Metric{name, help, func() float64 { return float64(value()) }}
}

// Coders, among Parts.More, replace the built-in speech coders. They have those too, and add a vocoder chip's.
type Coders struct{ Live, Recorded codec.Coders }

// Gauge returns a metric that may also fall.
func Gauge(name, help string, value func() float64) Metric { return Metric{name, help, value} }
