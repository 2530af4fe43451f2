package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/hls"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cluster/shelf"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/alerting"
	"github.com/guantong-net/guantong/fusion/bridge"
	"github.com/guantong-net/guantong/fusion/conference"
	"github.com/guantong-net/guantong/fusion/desk"
	"github.com/guantong-net/guantong/fusion/directory"
	"github.com/guantong-net/guantong/fusion/files"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/incarnation"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/lastseen"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/order"
	"github.com/guantong-net/guantong/fusion/presence"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/rollcall"
	"github.com/guantong-net/guantong/fusion/sealed"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/trust"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/errand"
	"github.com/guantong-net/guantong/fusion/video/far"
	"github.com/guantong-net/guantong/fusion/video/record"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera/gb28181"
	"github.com/guantong-net/guantong/transports/courier"
	"github.com/guantong-net/guantong/transports/power"
	"github.com/guantong-net/guantong/transports/satphone"
	"github.com/guantong-net/guantong/transports/telephone"
	"github.com/guantong-net/guantong/transports/trunk370/radios"
	"github.com/guantong-net/guantong/transports/trunk370/vocoder"
	"github.com/guantong-net/guantong/transports/vsat"
	"github.com/guantong-net/guantong/transports/webpush"
)

// server is one node with all its parts. newServer creates them.
type server struct {
	cfg        config
	log        *slog.Logger
	began      time.Time
	out        io.Writer // shows the passwords of a new site
	siteSource           // how the node gets its site
	serves     bool      // false: a command that only opens the data directory
	repairing  bool      // true: a command that restores, recovers, rejoins or rekeys the data directory
	rehearsal  bool      // true: a copy that was restored with -rehearse

	lock       *os.File
	key        []byte       // seals the data directory; nil: it isn't sealed
	vault      sealed.Vault // reads and writes sealed files
	authority  *trust.Authority
	cert       trust.Shown    // for browsers and telephones
	port       *nodePort      // nil: no other nodes
	power      *power.Monitor // nil: no UPS is named
	shed       *power.Shedder // nil: the same
	node       *cluster.Node
	files      *files.Store
	shelf      *shelf.Keeper
	recorder   *journal.Recorder
	floorLog   *journal.FloorLog
	hasher     *identity.Hasher
	presence   *presence.Board
	seen       *lastseen.Keeper
	directory  *directory.Directory
	voice      *voice.Switch
	video      *video.Switch
	pictures   *record.Recorder // records video
	player     *hls.Server      // plays video by HLS
	errands    *errand.Runner   // fetches stills and clips that people request
	national   *gb28181.Server  // the gateway to GB/T 28181; nil: there is none
	ears       *sound.Helper    // decodes the AAC of cameras; nil: ffmpeg is not installed
	far        *far.Exchange    // exchanges video with other nodes and sites; nil: no other nodes
	talks      *talk.Exchange
	link       *live.Link          // nil: no other nodes
	relay      *relay.Relay        // nil: no other sites
	guard      *incarnation.Guard  // admits links to other sites; nil: no other sites
	losses     incarnation.Losses  // ops that older sites gave to a copy of this one
	bridge     *bridge.Bridge      // speech to other sites
	bearers    []transports.Bearer // links to other sites
	thin       []transports.ThinBearer
	bundles    bundleBearers // links by TCPCL and UDPCL
	satellite  *vsat.Bearer  // one of the bearers; nil: no modem
	gap        *courier.Gap  // one-way directory; nil: none
	origins    *overview.Origins
	nodes      *overview.Nodes
	sites      *overview.Sites
	faults     atomic.Pointer[[]wire.SituationItem] // see watchFaults
	telephones *overview.Telephones
	talkTopic  *live.Topic
	others     func() map[string]string // addresses of the other nodes, by name
	callLog    *desk.Log
	board      *desk.Switchboard
	calls      *desk.Site // calls of all nodes
	rolls      *rollcall.Caller
	orders     *order.Giver
	sender     *notify.Sender     // of warnings
	house      *conference.Keeper // the rules of conferences
	phones     *telephone.Server
	gateways   *overview.Gateways
	nets       *radio.Nets
	satphones  []*satphone.Phone // also among the gateways
	ways       ways              // by which warnings come and leave
	vocoders   *vocoder.Bank
	codec2     *codec2.Programs // nil: not installed
	texts      *radios.Texts
	alarms     *alerting.Alarms
	media      *webrtc.Server // nil: media.listen is empty
	api        *console
	push       *webpush.Phones // nil: no push services
	profiles   *profiler
	control    *control
}

// siteSource says how a node without data gets its site.
type siteSource struct {
	invitation string // TOKEN@host:port of the site to join
	noTrial    bool   // without an invitation, fail if there is no site instead of setting up a trial site
}

// newServer creates the parts in the order in which they need one another. Nothing is served yet.
func newServer(ctx context.Context, c config, from siteSource, log *slog.Logger, out io.Writer) (*server, error) {
	s := &server{cfg: c, log: log, out: out, began: time.Now(), siteSource: from, serves: true}
	for _, step := range []struct {
		name string
		make func(context.Context) error
	}{
		{"data directory", s.openData},
		{"rehearsal", s.isolateRehearsal},
		{"invitation", s.joinSite},
		{"keys", s.openKeys},
		{"node port", s.openNodePort},
		{"power", s.openPower},
		{"record", s.openRecord},
		{"site", s.openSite},
		{"files", s.openFiles},
		{"journal", s.openJournal},
		{"voice", s.openVoice},
		{"video", s.openVideo},
		{"recordings", s.openRecordings},
		{"link", s.openLive},
		{"relay", s.openRelay},
		{"one-way directory", s.openGap},
		{"board", s.openOverview},
		{"telephone", s.openTelephone},
		{"gateways", s.openGateways},
		{"warnings", s.openSender},
		{"media", s.openMedia},
		{"console", s.openConsole},
		{"profiles", s.openProfiles},
		{"control socket", s.openControl},
	} {
		if err := step.make(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("open %s: %w", step.name, err), s.abandon(), s.close())
		}
	}
	return s, nil
}

// newID returns a random request ID. crypto/rand never fails.
func newID() (id fusion.ID) {
	_, _ = rand.Read(id[:])
	return id
}
