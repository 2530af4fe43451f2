package server

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports/kind"
)

// host returns what this server offers to the kinds of transports.
func (s *equipment) host() kind.Host {
	h := kind.Host{
		Node: s.cfg.ForKinds(), Log: s.log, NewID: newID, Vault: s.data.Vault, Record: s.node, Topics: s.nodes.topics(),
		Radio: s.radioDeps(), Desk: s.openDesk, Raise: s.help.alarms.Raise, Time: s.clock.beidouTime(),
		Texts: kind.Texts{Inboxes: s.inboxes, Sent: s.sentTexts, Spool: s.spool, Admits: s.people.directory.Admits},
		Lines: s.telephony.lines, Owners: s.people.owners, Fleet: s.fleet,
		Calls: kind.Calls{Events: s.telephony.switchboard, Incoming: s.telephony.switchboard},
	}
	if h.OtherSites {
		h.Sites, h.More = s.links.forBearers(), s.links.offers()
	}
	return h
}

func (s *equipment) radioDeps() radio.Deps {
	return radio.Deps{Talks: s.speech.talks, Nets: s.radioNets, NewID: newID, Log: s.log,
		Owner: func(gateway, number string) string {
			return s.people.owners.System(nil, gateway, owners.AnyRadio).Name(number)
		}}
}

// openDesk is kind.Host.Desk.
func (s *equipment) openDesk(c handset.Config, modem func() handset.Texter) *handset.Desk {
	return handset.New(c, handset.Deps{
		Record: s.node, Book: s.people.owners,
		Inbox: func() (fusion.Number, bool) { return s.people.directory.TrunkEntry(c.Name, "") },
		Heard: s.people.presence.Heard, Inboxes: s.inboxes, Sent: s.sentTexts(c.Name), Outcomes: s.texted, Log: s.log,
		Up:         func() bool { return modem().Up() },
		Send:       func(x handset.Text) (func(), error) { return modem().Offer(x) },
		RaisesHelp: func(number, text string) bool { return s.warnings.sender.RaisesHelp(number, text) },
		Replied:    s.warnings.replied, Admits: s.people.directory.Admits, Spool: s.spool,
		RefusedPlea: s.help.gate.DiskRefused, Raise: s.help.alarms.RaiseOf,
		Counted: func(number, text string) (string, bool) { return s.warnings.sender.Counted(number, text) },
		Owners:  func(number string) []fusion.Number { return s.warnings.sender.Owners(number) },
	})
}

// openSpool gives the texts of a gateway that no longer exists to the duty room, as a stranger's.
func (s *equipment) openSpool() {
	file := sealed.JSON[[]inbox.Spooled]{Vault: s.data.Vault, Name: filepath.Join(s.cfg.Data, "spool.json")}
	s.spool = inbox.OpenSpool(file, func(ctx context.Context, x inbox.Spooled) error {
		return s.openDesk(handset.Config{Name: x.Gateway, By: x.Gateway, ListedOnly: true}, nil).TakeSpooled(ctx, x)
	}, s.log)
}

// inboxes serves gateways, which are opened before the console.
func (s *equipment) inboxes() *inbox.Service { return s.console.api.Inboxes() }

// sentTexts returns the file that has what a gateway has sent.
func (s *equipment) sentTexts(gateway string) inbox.Memory {
	hash := sha256.Sum256([]byte(gateway))
	name := filepath.Join(s.cfg.Data, fmt.Sprintf("sent-%x.json", hash[:8]))
	return sealed.JSON[map[string]int64]{Vault: s.data.Vault, Name: name}
}
