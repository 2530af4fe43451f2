package apitest

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Password is the password of every user that House makes.
const Password = "correct-horse-42"

// Record is a site's record in memory.
type Record struct {
	mu      sync.Mutex // exclusive: kv.Memory sorts its keys when it is read
	mem     *kv.Memory // provisional without a quorum
	machine *apply.Machine
	index   uint64
	changed chan struct{}
	refuse  error // the error that Propose gives instead of applying commands

	committed *kv.Memory // nil unless the quorum is gone
	held      []command.Command
	refusals  jobs.Watchers[func(state.Message, string)]
}

// NewRecord makes an empty record.
func NewRecord() *Record { return newRecordAt(state.ClusterVersion) }

func newRecordAt(version uint32) *Record {
	r := &Record{mem: kv.NewMemory(), machine: rulebook.Current, changed: make(chan struct{})}
	x := state.VersionChange{Version: version}
	raise, _ := command.New(command.VersionRaise, fusion.ID{}.Derive("version"), 1, 1, "system", x)
	_, _, _ = r.machine.Apply(r.mem, raise, 0) // memory doesn't fail
	return r
}

// Answers sets what happens to commands from now on. If refuse isn't nil, Propose fails with it. If holds is
// set, the record is provisional, as without a quorum. Afterwards the held commands are committed.
func (r *Record) Answers(refuse error, holds bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refuse = refuse
	switch {
	case holds && r.committed == nil:
		r.committed, r.mem = r.mem, r.mem.Clone()
		_ = apply.BeginProvisional(r.mem, uint32(r.index)) // memory doesn't fail
	case !holds && r.committed != nil:
		r.committed, r.mem = nil, r.committed
		for _, c := range r.held {
			_, _ = r.apply(c) // as from an outbox, whose refusals nobody waits for
		}
		r.held = nil
		r.wake()
	}
}

// ProposeOrHold applies a command, and holds it without a quorum.
func (r *Record) ProposeOrHold(_ context.Context, c command.Command) (_ state.Result, held bool, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.committed != nil && !rulebook.Current.ClassOf(c).NeedsQuorum():
		res, err := r.apply(c)
		if held = err == nil && res.Err() == nil; held {
			r.held = append(r.held, c)
		}
		return res, held, err
	case r.refuse != nil:
		return state.Result{}, false, r.refuse
	case r.committed != nil:
		return state.Result{}, false, fusion.E(fusion.CutOff, "no_leader", "there is no quorum")
	}
	res, err := r.apply(c)
	return res, false, err
}

// Kept lists the types of the held commands.
func (r *Record) Kept() (types []command.Type) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.held {
		types = append(types, c.Type)
	}
	return types
}

// Refusals implements inbox.Refusals.
func (r *Record) Refusals(tell func(state.Message, string)) (cancel func()) {
	return r.refusals.Add(&r.mu, tell)
}

// TellRefusal says that the site has refused a held message.
func (r *Record) TellRefusal(m state.Message, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for tell := range r.refusals.All {
		tell(m, reason)
	}
}

// Propose applies a command.
func (r *Record) Propose(ctx context.Context, c command.Command) (state.Result, error) {
	res, _, err := r.ProposeOrHold(ctx, c)
	return res, err
}

func (r *Record) apply(c command.Command) (state.Result, error) {
	r.index++
	res, events, err := r.machine.Apply(r.mem, apply.WithVerdicts(c), r.index)
	if len(events) > 0 {
		r.wake()
	}
	return res, err
}

func (r *Record) wake() {
	close(r.changed)
	r.changed = make(chan struct{})
}

// View runs a query.
func (r *Record) View(f func(*state.View) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return f(rulebook.Current.View(r.mem))
}

// Next waits for an event after the given one.
func (r *Record) Next(ctx context.Context, after uint64) (events []state.Event, err error) {
	for {
		r.mu.Lock()
		events, err = rulebook.Current.View(r.mem).Events(after, state.MaxLimit)
		changed := r.changed
		r.mu.Unlock()
		if err != nil || len(events) > 0 {
			return events, err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// House is the test fixture: one node of a site that has the groups 11001 and 11002, and units with their users.
type House struct {
	Addresses atomic.Pointer[[]string] // what partners are told of the servers

	T      testing.TB
	Record *Record
	API    *api.Server
	Talks  *talk.Exchange
	Files  *files.Store
	Help   *Help
	URL    string
	Client *http.Client

	Certificate *x509.Certificate
	StandsIn    atomic.Bool // its links to partners are those of a node without a quorum

	Video        *video.Switch
	Sessions     *identity.Sessions
	Presence     *presence.Board
	partners     *partner.Gate
	partnerLinks *partnerlink.Links
	name         string
	site         *site
	net          *network
	stop         func()
	clockMu      sync.Mutex
	clockMillis  int64
}

// Options change the House that New makes.
type Options struct {
	Config api.Config
	Media  participant.Media
	Now    func() time.Time
	Beside *House // if set, the new House is another node of the same site

	Pictures pictures.Media // nil: offers for pictures are refused
	Console  http.Handler   // nil: there are no pages

	Recordings api.Recordings // nil: there are none
	Others     api.Others     // reaches the site's other nodes; may be nil
	Player     api.Player
	Journal    api.Journal
	Desk       api.Desk     // nil: there are no calls
	Texters    api.Texters  // may be nil
	Fleet      *fleet.Fleet // may be nil
	Ringing    api.Ringing  // may be nil
	Away       func() bool  // whether clients should move to another node; nil: never
	Origins    []string     // further addresses at which pages are opened

	Thin ThinLinks

	ClusterVersion uint32 // 0: the newest

	WatchLocations func() // may be nil

	RunsLate time.Duration // how long requests are served before the API's Run begins, as on a busy machine

	// Current reads the record with all that any node has accepted. It may be nil.
	Current func(context.Context, func(*state.View) error) error

	Warnings func(context.Context, notify.Received) (notify.Taken, error) // for tests that import warnings
}

func (o *Options) setDefaults() {
	if o.Desk == nil {
		o.Desk = noDesk{}
	}
	if o.Recordings == nil {
		o.Recordings = noRecordings{}
	}
	if o.Away == nil {
		o.Away = func() bool { return false }
	}
	if o.Pictures == nil {
		o.Pictures = func(context.Context, webrtc.VideoOffer, webrtc.VideoEvents) (pictures.Session, string, error) {
			return nil, "", errors.New("this node shows no pictures")
		}
	}
}

// noRecordings has no recorded pictures.
type noRecordings struct{ api.Recordings }

func (noRecordings) Sources() []video.Info                       { return nil }
func (noRecordings) Source(fusion.ID) (info video.Info, ok bool) { return info, false }

// noDesk has no calls, and makes none.
type noDesk struct{ api.Desk }

func (noDesk) Place(context.Context, fusion.ID, api.Actor, wire.Placing) (info wire.CallInfo, err error) {
	return info, nil
}

func (noDesk) Call(fusion.ID) (info wire.CallInfo, ok bool)  { return info, false }
func (noDesk) Calls() []wire.CallInfo                        { return nil }
func (noDesk) Subscribe(func(wire.CallInfo)) (cancel func()) { return func() {} }

// New starts a node that runs until the test ends.
func New(t testing.TB, opt Options) *House {
	t.Helper()
	if opt.Now == nil {
		opt.Now = time.Now
	}
	if opt.Media == nil {
		opt.Media = NoMedia
	}
	record := newRecordAt(cmp.Or(opt.ClusterVersion, state.ClusterVersion))
	h := &House{T: t, Record: record, clockMillis: time.Now().UnixMilli(), site: &site{}}
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	var err error
	if h.Files, err = files.Open(files.Config{Dir: t.TempDir(), Now: opt.Now, Rand: rand.Reader}); err != nil {
		t.Fatal(err)
	}
	hasher, err := identity.NewHasher(identity.Params{Memory: 64, Time: 1, Threads: 1}, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	h.Sessions = identity.NewSessions(identity.SessionConfig{Now: opt.Now, Rand: rand.Reader})
	h.Presence = presence.New(opt.Now)
	h.Video = video.New(video.Deps{Now: opt.Now})
	if opt.Beside == nil {
		h.Talks = talk.New(talk.Deps{Switch: voice.New(voice.Config{}, voice.Deps{}), Recorder: noRecorder{}, Groups: h.group, Exercise: func() string { return "" },
			NewID: NewID, Note: func(talk.FloorEvent) {}, Epoch: 1, Log: log})
		h.populateSite(hasher)
	} else {
		h.Record, h.Talks, h.site = opt.Beside.Record, opt.Beside.Talks, opt.Beside.site
	}
	cfg := opt.Config
	cfg.Patience = cmp.Or(cfg.Patience, time.Minute) // a pause of the machine must not look like a silent client
	h.name = h.site.add(h)
	if cfg.Node == "" {
		cfg.Node, cfg.Version = h.name, "test"
	}
	opt.setDefaults()
	h.openPartners(opt, log)
	h.Help = newHelp()
	h.API, err = api.New(cfg, api.Deps{
		Partners: h.partners, PartnerLinks: h.partnerLinks, Help: h.Help.Gate,
		Record: h.Record, Refusals: h.Record.Refusals, Talks: h.Talks, Media: opt.Media, Video: h.Video, Pictures: opt.Pictures,
		Recordings: opt.Recordings, Others: opt.Others, Player: opt.Player, Journal: opt.Journal, Desk: opt.Desk,
		Texters: opt.Texters, Fleet: opt.Fleet, Ringing: opt.Ringing, Away: opt.Away, Warnings: opt.Warnings, Current: opt.Current,
		WatchLocations: opt.WatchLocations,
		Origins:        func() []string { return opt.Origins },
		Console:        opt.Console, Files: h.Files, Maps: h.openMaps(opt, log), Hasher: hasher, Sessions: h.Sessions,
		Nodes:         func() []wire.NodeState { return h.site.nodes(h) },
		Sites:         func() ([]wire.SiteState, error) { return nil, nil },
		Thin:          opt.Thin,
		ShowSketch:    showSketch,
		Ways:          func(context.Context, []wire.CarriageInfo) error { return nil },
		Gateways:      func() []wire.GatewayState { return nil },
		Registrations: func() []wire.Registration { return nil },
		Throttle:      identity.NewThrottle(identity.ThrottleConfig{Now: opt.Now}),
		Presence:      h.Presence, Stamp: h.stamp,
		Status:  func() wire.Status { return wire.Status{Leader: true, Quorum: true} },
		Ready:   func() error { return nil },
		Metrics: prometheus.NewRegistry(), NewID: NewID, Rand: rand.Reader, Secret: []byte("the site's"), Now: opt.Now, Log: log,
	})
	if err != nil {
		t.Fatal(err)
	}
	h.serve(opt.RunsLate)
	return h
}

func (h *House) serve(late time.Duration) {
	certificate, err := sharedCertificate()
	if err != nil {
		h.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 2)
	time.AfterFunc(late, func() { done <- h.API.Run(ctx) })
	go func() { done <- h.Video.Run(ctx) }()
	srv := httptest.NewUnstartedServer(h.API.Handler())
	h.net = &network{Listener: srv.Listener, conns: make(map[*freezableConn]bool)}
	srv.Listener = h.net
	srv.TLS = &tls.Config{MinVersion: tls.VersionTLS13, GetCertificate: h.partnerLinks.Certificate,
		Certificates: []tls.Certificate{certificate}}
	srv.StartTLS()
	h.URL, h.Client, h.Certificate = srv.URL, srv.Client(), srv.Certificate()
	h.stop = sync.OnceFunc(func() {
		h.net.kill()
		cancel()
		if err := errors.Join(<-done, <-done); err != nil {
			h.T.Error(err)
		}
		srv.CloseClientConnections()
		srv.Close()
	})
	h.T.Cleanup(h.stop)
	h.site.shareLogins()
}

// NewID makes a random ID.
func NewID() fusion.ID {
	var id fusion.ID
	_, _ = rand.Read(id[:]) // crypto/rand does not fail
	return id
}

func (h *House) stamp() (hlc uint64, at int64) {
	h.clockMu.Lock()
	defer h.clockMu.Unlock()
	h.clockMillis++
	return uint64(h.clockMillis) << 16, h.clockMillis // the low 16 bits are the hybrid clock's counter
}

func (h *House) group(n fusion.Number) (talk.GroupConfig, bool) {
	var c talk.GroupConfig
	err := h.Record.View(func(v *state.View) error {
		g, err := v.Group(n)
		c = talk.GroupConfig{Name: g.Name, Broadcast: g.Kind == state.BroadcastGroup, Priority: g.Priority, Prec: g.Precedence}
		return err
	})
	return c, err == nil
}

// Do applies a command that must succeed.
func (h *House) Do(t command.Type, payload any) fusion.ID {
	h.T.Helper()
	return h.DoAs(NewID(), t, payload)
}

// DoAs does the same with a given request ID.
func (h *House) DoAs(id fusion.ID, t command.Type, payload any) fusion.ID {
	h.T.Helper()
	hlc, at := h.stamp()
	cmd, err := command.New(t, id, hlc, at, "setup", payload)
	if err != nil {
		h.T.Fatal(err)
	}
	res, err := h.Record.Propose(context.Background(), cmd)
	if err == nil {
		err = res.Err()
	}
	if err != nil {
		h.T.Fatalf("command %d: %v", t, err)
	}
	return cmd.ID
}

// populateSite makes the site. alice and bob are in group 11001, carol is in group 11002. dora is a dispatcher,
// dave an administrator.
func (h *House) populateSite(hasher *identity.Hasher) {
	const knownAddress = true
	passwordHash, err := hasher.Hash(context.Background(), Password, knownAddress)
	if err != nil {
		h.T.Fatal(err)
	}
	h.Do(command.SiteSet, state.Site{Number: 1, Name: "测试站", Realm: "test", Incarnation: 1, Trial: true})
	for i, name := range []string{"一组", "二组"} {
		h.Do(command.GroupSet, state.Group{Number: fusion.Number(11001 + i), Name: name, Kind: state.TalkGroup, Precedence: fusion.Routine})
	}
	for i, u := range []struct {
		name  string
		group fusion.Number
		roles []fusion.Role
	}{
		{"alice", 11001, []fusion.Role{fusion.UnitRole}},
		{"bob", 11001, []fusion.Role{fusion.UnitRole}},
		{"carol", 11002, []fusion.Role{fusion.UnitRole}},
		{"dora", 0, []fusion.Role{fusion.Dispatcher}},
		{"dave", 0, []fusion.Role{fusion.SystemAdmin, fusion.SecurityAdmin, fusion.AuditAdmin}},
	} {
		n := fusion.Number(12001 + i)
		h.Do(command.UnitSet, state.Unit{Number: n, Name: u.name, Kind: state.PersonUnit})
		h.Do(command.UserSet, state.UserChange{
			User:   state.User{Name: u.name, Unit: n, Roles: u.roles},
			Secret: &state.UserSecret{Name: u.name, Password: passwordHash},
		})
		if u.group != 0 {
			h.Do(command.MemberSet, state.Member{Group: u.group, Unit: n, Talk: true})
		}
	}
	h.Do(command.PositionSet, state.Position{Number: 18001, Name: "值班席"})
}

type noRecorder struct{}

func (noRecorder) Begin(talk.BurstInfo) talk.Recording { return noRecording{} }

type noRecording struct{}

func (noRecording) Packet(*voice.Packet)  {}
func (noRecording) End(string, time.Time) {}

// NoMedia refuses every offer.
func NoMedia(context.Context, string, webrtc.Events) (participant.Session, string, error) {
	return nil, "", fusion.E(fusion.BadRequest, "no_media", "this server has no media")
}
