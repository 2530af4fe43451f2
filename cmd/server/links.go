package server

import (
	"context"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/incarnation"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/nearby"
)

// siteLinks connects this site to others.
type siteLinks struct {
	*core
	clock     *nodeClock
	nodes     *siteNodes
	storage   *storage
	people    *people
	help      *helpCalls
	speech    *siteSpeech
	pictures  *sitePictures
	telephony *telephony
	equipment *equipment

	relay            *relay.Relay       // nil: no other sites
	incarnationGuard *incarnation.Guard // admits links to other sites; nil: no other sites
	intersite        *intersite.Bridge  // speech to other sites
	sites            *overview.Sites
	linkErrors       *overview.LinkErrors
	nearby           *nearby.Finder // nil: no other sites
}

// openRelay connects this site to others. It needs the node port.
func (s *siteLinks) openRelay(context.Context) error {
	if s.nodes.port == nil {
		return nil
	}
	signingKey, err := s.data.Authority.LetterKey()
	if err != nil {
		return err
	}
	s.incarnationGuard, s.nearby = s.newIncarnationGuard(), s.newFinder(signingKey)
	s.linkErrors = overview.NewLinkErrors(s.cfg.Node, s.nodes.topics(), s.log)
	var linksTopic, tiesTopic *live.Topic // set below: the topics and the intersite bridge refer to each other
	s.intersite = intersite.New(intersite.Config{
		Self: s.cfg.Site.Number, Node: s.cfg.Node, Tell: func(m []byte) { linksTopic.Broadcast(m) },
		Talks: s.speech.talks, Shared: s.people.directory.SharedWith,
		Holders: s.people.directory.Holders, Map: s.people.directory.Map, Name: s.data.SiteName,
		Codec2: s.speech.codec2Decoder(), Log: s.log,
		Beside:  intersiteVideo{s.pictures.remoteVideo}, // pictures use the bandwidth that speech leaves
		Watched: s.pictures.remoteVideo.Watched, Calls: s.telephony.ties, Pass: func(d []byte) { tiesTopic.Broadcast(d) },
		Planned: s.pictures.remoteVideo.Review,
	})
	s.people.directory.Subscribe(s.intersite.Review) // both last as long as the server
	linksTopic = s.nodes.link.Topic("links", s.intersite.Nodes())
	tiesTopic = s.nodes.link.Topic("ties", s.intersite.Passed())
	boxKey, err := s.data.Authority.BoxKey() // the keys of thin bearers are derived from it
	if err != nil {
		return err
	}
	borders, err := s.borders()
	if err != nil {
		return err
	}
	s.relay = relay.New(relay.Config{Self: s.cfg.Site.Number, Key: op.Key(signingKey), Box: boxKey, Borders: borders,
		// The sites to which our other nodes have fast links, and those whose files they fetch.
		Elsewhere: func() []fusion.Site { return s.sites.FastElsewhere() },
		Fetched:   func() []fusion.Site { return s.sites.FetchedElsewhere() }, Pass: s.newFileMessagePasser().pass,
		AskNodes: s.newWantPasser().ask,
		Record:   s.node,
		Failed:   s.linkErrors.Note,
		Clocks:   s.clock.board,
		Files: relayFiles{s.storage.library(), s.storage.checkRoomForOtherSites,
			&filesync.Resumer{Store: s.storage.files, Keeper: s.storage.fileSync}},
		Log:   s.log,
		Sound: s.help.sound, RefusedPlea: s.help.gate.DiskRefused, Help: s.help.gate.Hear})
	return nil
}

// runRelay runs the relay, and gives it the bearers' links.
func (s *siteLinks) runRelay(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return s.relay.Run(ctx, func(ctx context.Context) {
		s.equipment.devices.Carry(devices.Links{Up: s.linkUp,
			Thin:    func(l transports.ThinLink) { s.relay.UpThin(l) },
			Bundles: func(l transports.BundleLink) { s.relay.UpBundles(l) }})
		running.Go(func() { s.relay.FollowSchedule(ctx, s.cfg.Contacts) }) // the times at which links are up
		running.Go(func() {
			if err := s.announcePlace(ctx); err != nil {
				s.log.ErrorContext(ctx, "this site's place in the tree isn't announced any more", "error", err)
			}
		})
		running.Go(func() { s.incarnationGuard.Run(ctx) })
		running.Go(func() { s.logCopyAlarms(ctx) })   // about restored copies of a site
		running.Go(func() { s.announceRelease(ctx) }) // tells other sites our software release
	})
}

// linkUp gives a new link to the relay, for stored traffic, and to the intersite bridge, for live speech.
func (s *siteLinks) linkUp(l transports.Link) {
	s.relay.Up(l)
	if k, ok := l.(intersite.Link); ok {
		s.intersite.Up(k)
	}
}

// watchLocations asks the other sites for their units' locations.
func (s *siteLinks) watchLocations() {
	if s.relay != nil {
		s.relay.WatchLocations()
	}
}

// peerListerFor returns a function that lists the enrolled sites with their addresses of one URL scheme.
// The empty scheme selects the addresses of node ports, which are a plain host:port.
func (s *siteLinks) peerListerFor(scheme string) func() []transports.Peer {
	return cachedView(s.node, func(v *state.View) (out []transports.Peer, err error) {
		all, err := v.Peers()
		for _, x := range all {
			if x.Cut != 0 || x.OnlyMet() {
				continue
			}
			addresses := addressesWithScheme(x.Addresses, scheme)
			if len(addresses) == 0 && scheme != "" {
				dishes, _ := v.Dishes(x.Site) // without them the other site can still dial us
				addresses = addressesWithScheme(dishes, scheme)
			}
			out = append(out, transports.Peer{Site: x.Site, CA: x.CA, Addresses: addresses})
		}
		return out, err
	})
}

// addressesWithScheme returns the addresses that have the given scheme, without it. Addresses of node ports
// have no scheme.
func addressesWithScheme(addresses []string, scheme string) (out []string) {
	for _, a := range addresses {
		rest, ok := strings.CutPrefix(a, scheme)
		if ok && !strings.Contains(rest, "://") {
			out = append(out, rest)
		}
	}
	return out
}

func (s *siteLinks) askClocksAbove() {
	if s.relay != nil {
		s.relay.AskClocksAbove()
	}
}
