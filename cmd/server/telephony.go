package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"
	"github.com/guantong-net/guantong/fusion/switchboard/tie"
	"github.com/guantong-net/guantong/fusion/switchboard/voicemail"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/telephone"
	"github.com/guantong-net/guantong/transports/telephone/standing"
)

// telephony makes and takes telephone calls, and shares the outside lines.
type telephony struct {
	*core
	nodes     *siteNodes
	people    *people
	help      *helpCalls
	speech    *siteSpeech
	equipment *equipment
	pictures  *sitePictures

	bridge    func() *intersite.Bridge
	storeFile func(ctx context.Context, name, kind string, r io.Reader) (state.Attachment, error)

	callLog     *switchboard.Log
	voicemail   *voicemail.Box
	switchboard *switchboard.Switchboard
	calls       *switchboard.Site // calls of all nodes
	ties        *tie.Lines        // to the other sites of the tree
	sip         *telephone.Server
	lines       *standing.Lines
	telephones  *overview.Telephones
	lineBudget  *budget.Budget // shares the outside lines
}

func (s *telephony) openTelephone(context.Context) (err error) {
	c, err := s.cfg.Telephone.Config()
	if err != nil {
		return err
	}
	c.Realm, c.Site, c.DutyUnits = s.cfg.Site.Realm, s.cfg.Site.Number, s.people.directory.DutyPhones()
	c.TLSConfig = &tls.Config{GetCertificate: s.cert.Server, GetClientCertificate: s.cert.Client,
		MinVersion: tls.VersionTLS12}
	s.sip, err = telephone.New(c, telephone.Deps{
		Colleagues: s.people.directory.Colleagues, Accounts: s.people.directory, Incoming: s.switchboard,
		Events: s.switchboard, Log: s.log, Video: s.pictures.video, VideoChanged: s.switchboard.VideoChanged,
		SetAway: s.switchboard.SetAway,
		Told:    s.telephones.Registered, Refused: s.telephones.Refused, Elsewhere: s.telephones.Elsewhere,
		Resolve: resolveHost, Say: s.sayAtTelephone, Help: s.help.gate.Hear,
		Emergency: func(dialled string) bool { return s.equipment.present().Emergencies().Emergency(dialled) != "" },
	})
	if err != nil {
		return err
	}
	s.sip.RestoreContacts(s.contactFile())
	s.lines = standing.New(standing.Deps{
		Exchange: s.sip.Standing(), Node: s.cfg.Node, Topics: s.nodes.topics(), Log: s.log,
		HasLeader: func() bool { return s.node.Leader() != "" },
		File:      sealed.JSON[map[fusion.Number]string]{Vault: s.data.Vault, Name: filepath.Join(s.cfg.Data, "standing-calls.json")},
	})
	return nil
}

// sayAtTelephone hands a text to the inbox of an extension.
func (s *telephony) sayAtTelephone(ctx context.Context, unit fusion.Number, in inbox.Incoming) (inbox.Outcome, error) {
	inboxes, name := s.equipment.inboxes(), "SIP "+unit.String()
	person := inboxes.As(func(v *state.View) (*dispatch.Actor, error) {
		return dispatch.ForUnit(v, unit, name, fusion.ID{}.Derive(name), "")
	})
	return inboxes.Attach(person, inbox.Device{Keep: s.help.alarms.RaiseOf}).Say(ctx, in)
}

// contactFile keeps the telephones' SIP registrations across restarts.
func (s *telephony) contactFile() telephone.ContactFile {
	return sealed.JSON[map[fusion.Number][]telephone.Contact]{Vault: s.data.Vault,
		Name: s.data.KeyFile("sip-registered.json")}
}

func (s *telephony) keepContacts(ctx context.Context) error {
	s.sip.KeepContacts(ctx, s.contactFile())
	return nil
}

// takeUpLine continues a telephone's call whose node is lost. A node that is itself cut off must not take telephones
// away from a site that works.
func (s *telephony) takeUpLine(ctx context.Context, callState string) (switchboard.Line, error) {
	if err := s.node.AwaitLeader(ctx); err != nil {
		return nil, err
	}
	return s.sip.TakeUp(ctx, callState)
}

// dialler implements switchboard.Dialler. It looks the telephones up at each call, because they are created after
// the switchboard.
type dialler struct{ telephony *telephony }

func (d dialler) Dial(ctx context.Context, to switchboard.Target) (switchboard.Line, error) {
	if p := d.telephony.equipment.devices.Phone(to.Trunk); p != nil && to.Unit == 0 {
		return p.Dial(ctx, to)
	}
	return d.telephony.sip.Dial(ctx, to)
}

func (d dialler) Registered(unit fusion.Number) bool { return d.telephony.sip.Registered(unit) }

// resolveHost resolves a host name. The time limit keeps an unreachable name server from holding up a call.
func resolveHost(ctx context.Context, host string) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
}

// telephoneAddress returns where telephones register at this node, as account sheets show it.
func (s *telephony) telephoneAddress() wire.TelephoneAddress {
	p := s.cfg.Telephone
	port := func(listen string) uint16 {
		_, text, _ := net.SplitHostPort(listen)
		n, _ := strconv.ParseUint(text, 10, 16) // 0 if this protocol isn't served
		return uint16(n)
	}
	return wire.TelephoneAddress{Host: cmp.Or(p.Announce, s.nodes.host(cmp.Or(p.UDP, p.TCP, p.TLS))), UDP: port(p.UDP),
		TCP: port(p.TCP), TLS: port(p.TLS)}
}

// chooseTrunk returns the first trunk that works and may carry a console's outside call. If there is none, it
// returns the first one, whose refusal tells the user why.
func (s *telephony) chooseTrunk(call switchboard.CallRequest) string {
	trunks := s.equipment.present().TrunksFor(call.Digits)
	if len(trunks) == 0 {
		return ""
	}
	exercise := "" // stays empty for real calls and emergency numbers, which may use every trunk
	if !call.Real && s.equipment.present().Emergencies().Emergency(call.Digits) == "" {
		exercise = cmp.Or(call.Exercise, s.people.directory.Exercise())
	}
	usable := func(trunk string) bool { return s.trunkUp(trunk) && s.people.directory.Admits(trunk, exercise) }
	return trunks[max(0, slices.IndexFunc(trunks, usable))]
}

func (s *telephony) trunkUp(name string) bool {
	if p := s.equipment.devices.Phone(name); p != nil {
		return p.State().Up
	}
	return slices.ContainsFunc(s.sip.Trunks(), func(t transports.GatewayState) bool { return t.Name == name && t.Up })
}

func (s *telephony) openVoicemail() {
	s.voicemail = voicemail.NewBox(voicemail.Deps{
		Dir: filepath.Join(s.cfg.Data, "voicemail"), Vault: s.data.Vault,
		Store: s.storeFile, Write: s.node.WriteOrHold, Log: s.log,
		LogCall: func(line state.CallRecord) {
			if _, logged := state.Find(s.node, (*state.View).Call, line.ID); !logged {
				s.callLog.Add(line)
			}
		},
	})
}

// conferenceTrunks returns the names of the trunks that lead to a conference system.
func conferenceTrunks(trunks []telephone.TrunkSettings) (names []string) {
	for _, t := range trunks {
		if t.Conference {
			names = append(names, t.Name)
		}
	}
	return names
}
