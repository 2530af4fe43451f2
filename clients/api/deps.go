package api

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video"
)

// Record is the site's record, as this node offers it.
type Record = dispatch.Record

// Talks are the live conversations.
type Talks interface {
	Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
	State(t fusion.Talk) (talk.State, bool)
	Subscribe(f func(talk.State)) (cancel func())
	ForceClear(t fusion.Talk, by string) error
	EndEmergency(t fusion.Talk, unit fusion.Number, by string) error // unit 0 ends everybody's
	Talking() int
}

// Actor tells on whose behalf the switchboard acts.
type Actor = switchboard.User

// Desk is the switchboard. This package checks who may call whom before it asks.
type Desk interface {
	Place(ctx context.Context, id fusion.ID, by Actor, p wire.Placing) (wire.CallInfo, error)
	Answer(ctx context.Context, id fusion.ID, by Actor) error
	Hang(ctx context.Context, id fusion.ID, by Actor) error
	Hold(ctx context.Context, id fusion.ID, by Actor) error
	Resume(ctx context.Context, id fusion.ID, by Actor) error
	PickUp(ctx context.Context, id fusion.ID, by Actor) error
	HandOn(ctx context.Context, id fusion.ID, by Actor, to fusion.Number) error
	Admit(ctx context.Context, id fusion.ID, by Actor, group fusion.Number) error
	Show(ctx context.Context, id fusion.ID, by Actor, source fusion.ID) error
	Dismiss(ctx context.Context, id fusion.ID, by Actor) error
	Return(ctx context.Context, id fusion.ID, by Actor) error
	Call(id fusion.ID) (wire.CallInfo, bool)
	Calls() []wire.CallInfo
	// Subscribe calls f with every change of a call. f must not block.
	Subscribe(f func(wire.CallInfo)) (cancel func())
}

// OrderBacklog knows the orders that only this node's memory has: they sound even without a disk.
type OrderBacklog interface {
	// Recorded waits for a new order to reach the record or the outbox, and reports whether it did.
	Recorded(ctx context.Context, id fusion.ID) bool
	Unrecorded() []state.RollCall
}

// Orders gives orders that everybody in a group confirms, such as to withdraw (撤离).
type Orders = dispatch.OrderSignals

// RollCalls holds roll-calls (点名) from this node.
type RollCalls interface {
	// Start begins a roll-call. A repeated request with the same ID gives the same one.
	Start(ctx context.Context, id fusion.ID, by Actor, group fusion.Number, units []fusion.Number, lines int) (state.RollCall, error)
	// StartWithMobiles also calls the mobiles of those who haven't answered.
	StartWithMobiles(ctx context.Context, id fusion.ID, by Actor, group fusion.Number, units []fusion.Number,
		lines int) (state.RollCall, error)
	Stop(id fusion.ID) error
}

// Files is the content store.
type Files interface {
	Begin(id fusion.ID, owner string, p files.Promise) (files.Upload, error)
	Append(ctx context.Context, id fusion.ID, owner string, offset int64, r io.Reader) (files.Upload, error)
	State(id fusion.ID, owner string) (files.Upload, error)
	// Open opens a file, wherever in the site it is stored.
	Open(ctx context.Context, hash string) (io.ReadSeekCloser, error)
	// Take stores what the reader gives.
	Take(r io.Reader) (hash string, err error)
	// Scratch writes what the reader gives to a temporary file, which is deleted when it is closed.
	Scratch(r io.Reader, most int64) (*files.Scratch, error)
}

// Journal replays and exports recordings.
type Journal interface {
	Audio(ctx context.Context, b state.Burst, raw bool) (journal.File, string, error)
	Export(ctx context.Context, w io.Writer, set journal.ExportSet) error
}

// Ringing tells which of a unit's telephones can ring when its page is silent.
type Ringing func(unit fusion.Number) (extension, outside bool)

// Deps is what a Server needs. Only Backlog, FloorLog, Phones, Push, Texters, Ringing, Current, Others and Console may
// be nil.
type Deps struct {
	Record    Record
	Refusals  inbox.Refusals
	Talks     Talks
	Desk      Desk
	RollCalls RollCalls
	Orders    Orders
	Backlog   OrderBacklog
	Media     participant.Media // answers offers for speech
	Video     *video.Switch     // forwards pictures
	Pictures  pictures.Media    // answers offers for them
	// AskSources asks other sites for their sources. It may be nil.
	AskSources func(tree.Set)
	Files      Files
	Maps       *basemap.Library
	Journal    Journal
	FloorLog   *journal.FloorLog // nil: exports have no floor events
	Hasher     *identity.Hasher
	Sessions   *identity.Sessions
	Throttle   *identity.Throttle
	Presence   *presence.Board
	Phones     *gossip.Phones // nil: this is the only node
	Push       enrolment.Push // nil: the site sends no push messages
	Texters    Texters        // nil: no texts for enrolments
	// Texted is delivery.Live.Texted. It may be nil.
	Texted  func(message fusion.ID, unit fusion.Number) (left, ended bool)
	Ringing Ringing // nil: no telephone rings for a silent page
	// Help gets what would be refused for a lost log-in or a full disk.
	Help *help.Gate
	// Warnings stores and distributes a warning from a file.
	Warnings func(context.Context, notify.Received) (notify.Taken, error)
	// PreviewSpeech reads a text as a call would. If it is nil, nothing can be read.
	PreviewSpeech func(context.Context, notify.Speech) (notify.SpeechPreview, error)
	// Forecast predicts whom a warning wouldn't reach. If it is nil, previews have no forecast.
	Forecast func(*state.View, state.Notice) (notify.Forecast, error)
	// Calling has the default rules for calls, and tests people. It may be nil.
	Calling dutyroom.Calling
	// Current is like Record.View, but includes everything that any node has accepted before. Nil means that this
	// is the only node.
	Current func(ctx context.Context, f func(*state.View) error) error
	Origins func() []string // addresses at which the site's pages are opened, at any node, besides the announced ones
	// Stamp gives the node's hybrid logical clock and its wall clock (milliseconds UTC) for a command.
	Stamp  func() (hlc uint64, at int64)
	Status func() wire.Status // the node's own state; this package adds consoles, calls and talkers
	Nodes  func() []wire.NodeState
	// Problems gives the site's list of problems. It may be nil.
	Problems func() []problem.Problem
	// Sites gives the state of the links to other sites.
	Sites func() ([]wire.SiteState, error)
	// Ways fills in the routes of the messages in list that are still waiting.
	Ways          func(ctx context.Context, list []wire.CarriageInfo) error
	Thin          ThinLinks
	ShowSketch    ShowSketch
	Others        Others // reaches the site's other nodes; nil means that there are none
	Recordings    Recordings
	Player        Player
	Checkup       PrepareCheckup
	Gateways      func() []wire.GatewayState // at all nodes
	Fleet         *fleet.Fleet               // nil: there are no radios
	Registrations func() []wire.Registration // where telephones are registered, and why others failed
	Ready         func() error               // gives nil when the node can serve
	Equipment     Equipment                  // nil: no device can be set up
	Reloader      Reloader                   // nil: the configuration can't be reloaded
	JoinCodes     JoinCodes                  // nil: the site makes none
	FirstPage     FirstPage                  // nil: the server takes no code
	// Partners takes what partners send, and PartnerLinks has the links to their sites.
	Partners     *partner.Gate
	PartnerLinks *partnerlink.Links
	// WatchLocations is called when somebody looks at the locations of other sites' units. It may be nil.
	WatchLocations func()
	// Away reports whether clients should continue at another node because this one can't show them new
	// events.
	Away    func() bool
	Console http.Handler // the pages; nil: there are none
	Metrics *prometheus.Registry
	NewID   func() fusion.ID
	Rand    io.Reader
	// Trust returns what a phone must install before it opens a link, or nil. If set, it overrides Config.Trust.
	Trust func(link string) *wire.SiteTrust
	// Secret is the site's secret, from which passwords are derived. So a request that is repeated at another
	// node or after a restart gets the same password. If it is empty, the server makes its own secret.
	Secret []byte
	// SigningKey signs the exports of reviews, and Viewer has their page. Without either there are none.
	SigningKey ed25519.PrivateKey
	Viewer     fs.FS

	Now func() time.Time
	Log *slog.Logger
}

// Config says how clients are served. Defaults for zero members are in brackets.
type Config struct {
	Node             string
	Version          string
	Nodes            []string // URLs that clients may also go to, besides those that the nodes announce
	Trunks           []string
	ConferenceTrunks []string              // those of Trunks that lead to a conference system
	Classes          []string              // classes of service for telephones
	Telephones       wire.TelephoneAddress // where telephones register
	Emergency        emergency.Plan        // emergency numbers, which anybody may call
	Kinds            wire.Kinds            // the names of bearers, gateways and handsets
	DutyNumber       string                // people telephone it when their device can't raise an alert
	Signoff          plan.SignoffConfig    // what needs a second person
	Handsets         []fusion.Number       // the units with a Beidou or satellite handset
	// SatelliteNumbers are the telephone numbers of those handsets that can be called.
	SatelliteNumbers map[fusion.Number][]string
	MetricsToken     string        // for reading /metrics without a log-in
	RatePerSource    float64       // requests a second, of a user, or of an address without a log-in [500]
	Burst            int           // requests at once, above that rate [2000]
	Heartbeat        time.Duration // [400 ms]
	Patience         time.Duration // how long a client may be silent [5 s]
	KeepMessages     time.Duration // the retention, which a phone is told before it enrols
	KeepRecordings   time.Duration
	PhoneTime        time.Duration   // how long phones stay enrolled; 0: until they are revoked
	TeamPlaces       bool            // people see where the members of their groups are
	HSTS             bool            // send Strict-Transport-Security
	Trust            *wire.SiteTrust // for invitations; nil: phones don't need the site's CA
	FlashHour        int             // flash messages that a user may send in an hour; 0: no limit

	UndialledTeams bool           // a team's phone gets no dialled number, even while there are plenty
	MaxClients     int            // WebSockets of users without rights, and as many of the others [6000]
	Proxies        []netip.Prefix // the addresses of proxies that may name a request's client
	HTTP2          bool           // offer it

	Rules identity.Rules // stricter rules for log-ins

	Mumble *MumbleAddress // nil: this node serves no Mumble apps
	TAK    *TAKGateway    // nil: this node serves no TAK apps
	// StreamAddresses returns this node's addresses for RTMP, without a key, for a console that is open at host.
	StreamAddresses func(host string) []string

	HandsetDevices map[fusion.Number][]wire.Device // the Beidou and satellite handsets of each unit
}

func (c Config) withDefaults() Config {
	c.RatePerSource, c.Burst = cmp.Or(c.RatePerSource, 500), cmp.Or(c.Burst, 2000)
	c.MaxClients = cmp.Or(c.MaxClients, maxSockets)
	c.Heartbeat, c.Patience = cmp.Or(c.Heartbeat, 400*time.Millisecond), cmp.Or(c.Patience, 5*time.Second)
	return c
}
