package server

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// isolateRehearsal removes links and gateways from the configuration of a rehearsal, before any part reads it.
func (s *server) isolateRehearsal(context.Context) (err error) {
	if s.rehearsal, err = s.data.IsRehearsal(); err != nil || !s.rehearsal {
		return err
	}
	s.log.Warn("this is a rehearsal of a restore: links and gateways stay off")
	s.cfg, err = s.cfg.Isolated()
	s.cfg.Site = s.data.RehearsedSite()
	s.data.Config = s.cfg
	return err
}

func (s *server) openKeys(context.Context) (err error) {
	if err := s.data.OpenKeys(); err != nil {
		return err
	}
	s.cert, err = s.autoRenew("server", s.data.Certificate)
	return err
}

func (s *server) openRecord(ctx context.Context) (err error) {
	c := cluster.Config{
		Dir: filepath.Join(s.cfg.Data, "record"), NodeID: s.cfg.Node, Key: s.data.RecordKey(), Logger: s.log,
		Reserve: uint64(s.cfg.Disk.Reserve), Retention: s.cfg.Retention, Serves: true,
		Files: siteFiles{&s.storage}, Low: s.power.isLow, Holds: s.upgrade.holds,
	}
	if s.nodes.port != nil {
		s.nodes.port.configureCluster(&c, s.cfg.Nodes)
		c.Moves = nodeMoves{s.nodes.greeter, s.nodes.port}
	} else {
		c.WriteDeadline = datadir.SingleNodeWriteDeadline
	}
	s.node, err = cluster.Open(ctx, c)
	if s.data.Record = s.node; err == nil && s.nodes.port != nil {
		s.nodes.port.node.Store(s.node)
	}
	return err
}

// openSite sets up a trial site if there is no site, and checks that the configuration matches an existing
// one.
func (s *server) openSite(ctx context.Context) (err error) {
	if s.people.hasher, err = identity.NewHasher(identity.DefaultParams(), rand.Reader); err != nil {
		return err
	}
	site, err := datadir.SiteOf(s.node)
	if err != nil {
		return err
	}
	if site.Number == 0 && s.nodes.port != nil && s.nodes.port.joined {
		if site, err = s.awaitSite(ctx); err != nil {
			return err
		}
	}
	if site.Number == 0 && s.noTrial {
		return setup.ErrNoSite
	}
	if site.Number == 0 {
		const trial = true
		if err := setup.Found(ctx, s.node, s.people.hasher, s.cfg, trial, s.out); err != nil {
			return err
		}
		return s.data.AddFirstLimitedCA(ctx)
	}
	if site.Number != s.cfg.Site.Number || site.Realm != s.cfg.Site.Realm {
		return fmt.Errorf("the data is of site %d (realm %s), the configuration names site %d (realm %s)",
			site.Number, site.Realm, s.cfg.Site.Number, s.cfg.Site.Realm)
	}
	return nil
}

// awaitSite waits until a node that has just joined receives the site's record.
func (s *server) awaitSite(ctx context.Context) (site state.Site, err error) {
	s.log.InfoContext(ctx, "waiting for the site's record")
	w := s.node.Watch(0)
	for site.Number == 0 && err == nil {
		if _, err = w.Next(ctx); fusion.ReasonOf(err) == "events_trimmed" {
			err = nil // the record has arrived; it no longer holds the first events
		}
		if err == nil {
			site, err = datadir.SiteOf(s.node)
		}
	}
	return site, err
}

func (s *server) openJournal(context.Context) error {
	s.speech.openCoders()
	_, coders := s.equipment.devices.Coders()
	return s.storage.openRecorder(coders, s.speech.codec2)
}

// openVoice creates the parts that carry speech and calls, and those that they depend on.
func (s *server) openVoice(context.Context) error {
	if err := s.people.open(); err != nil {
		return err
	}
	s.help.open()
	coders, _ := s.equipment.devices.Coders()
	if err := s.speech.openTalks(coders); err != nil {
		return err
	}
	s.telephony.openSwitchboard()
	return nil
}

// openLive connects this node to the site's other nodes for floor control and speech. It needs the node port.
func (s *server) openLive(context.Context) error {
	if s.nodes.port == nil {
		return nil
	}
	s.nodes.otherAddresses = cachedView(s.node, s.otherNodes)
	pictures := func(node string, frame []byte) { s.pictures.remoteVideo.Hear(remote.Neighbour{Node: node}, frame) }
	s.nodes.link = live.New(live.Config{
		Self: s.cfg.Node, Port: livePort{s.nodes.port.mux}, Nodes: s.nodes.otherAddresses, Log: s.log,
		Frame: s.speech.talks.Frame, Pictures: pictures,
		Standing: func() (uint64, bool) { return s.node.Epoch(), s.node.Leads() },
		Arbiter: func(a live.Arbiter, silent []string) {
			s.speech.talks.Arbitrate(talk.Arbiter{Node: a.Node, Term: a.Term, Round: a.Round, Island: a.Island,
				Silent: silent})
		},
	})
	s.nodes.talkTopic = s.nodes.link.Topic("talk", s.speech.talks)
	s.nodes.link.Topic("pictures", nodeVideo{&s.pictures})
	return nil
}

// openOverview starts sharing presence, node status, telephones, calls and links to other sites with the other
// nodes.
func (s *server) openOverview(context.Context) error {
	s.telephony.lineBudget = budget.New(s.nodes.topics(), s.lineUse)
	// enter(via) returns a function that marks a unit as online by that means, until its result is called.
	enter := func(via string) func(fusion.Number) func() {
		return func(unit fusion.Number) func() { return s.people.presence.Enter(unit, via) }
	}
	gossip.SharePresence(s.people.presence, s.nodes.topics(), s.log)
	s.people.enrolledPhones = gossip.SharePhones(s.nodes.topics(), s.log)
	s.nodes.origins = overview.OpenOrigins(s.data.KeyFile("origins.json"), s.log)
	s.nodes.overview = overview.NewNodes(s.cfg.Node, overview.NodesDeps{
		Node: s.node, Open: s.nodes.topics(), Peers: s.nodes.peers, Status: s.health.ownStatus,
		Origins: s.nodes.origins, Own: s.console.ownOrigins, Log: s.log,
		Addresses: func() state.NodeAddresses {
			return state.NodeAddresses{Node: s.cfg.Node, Console: s.console.consoleURL(),
				Media: s.speech.mediaAddresses()}
		},
	})
	s.links.sites = overview.NewSites(s.cfg.Node, overview.SitesDeps{
		Node: s.node, Open: s.nodes.topics(), Peers: s.nodes.peers, Relay: s.links.relay, Bridge: s.links.intersite,
		Gap: s.equipment.devices.FileCarriers(),
		Log: s.log, Terminal: enter("terminal"), Errors: s.links.linkErrors,
	})
	s.telephony.telephones = overview.NewTelephones(s.cfg.Node, s.nodes.topics(), enter("phone"), s.log)
	s.equipment.gateways = overview.NewGateways(s.cfg.Node, s.nodes.topics(), enter("radio"), s.log)
	s.equipment.gateways.Traits = s.cfg.Program.AllKinds().Names().Traits
	s.telephony.calls = switchboard.NewSite(switchboard.SiteConfig{Self: s.cfg.Node, Open: s.nodes.topics(),
		Talks: s.speech.talks, Record: s.telephony.callLog.Add, Log: s.log}, s.telephony.switchboard)
	s.orders.open()
	return nil
}
