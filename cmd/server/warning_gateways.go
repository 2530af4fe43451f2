package server

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/spoken"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
	"github.com/guantong-net/guantong/transports/warnings/broadcast"
	"github.com/guantong-net/guantong/transports/warnings/capin"
	"github.com/guantong-net/guantong/transports/warnings/capout"
	"github.com/guantong-net/guantong/transports/warnings/grouprobot"
	"github.com/guantong-net/guantong/transports/warnings/webhook"
)

// warningGateways are the gateways by which warnings come in and leave.
type warningGateways struct {
	means          notify.Means    // calls, announcements and outlets; for texts see equipment.texters
	exerciseFilter notify.Admits   // keeps an exercise's warnings from gateways that take no part
	routes         httpgate.Routes // HTTP handlers, by the gateway's name
	gateways       []transports.Gateway
	caller         *spoken.Caller
	voice          *spoken.Voice
}

// openWarningGateways creates the gateways of warnings_in and warnings_out, except those for texts.
func (s *warningDesk) openWarningGateways() ([]transports.Gateway, error) {
	w, in, out := &s.gateways, s.cfg.WarningsIn, s.cfg.WarningsOut
	w.routes, w.exerciseFilter = make(httpgate.Routes), s.people.directory.Admits
	// The sender is created after the gateways, so the closures below look it up only when they are called.
	inDeps := capin.Deps{Log: s.log, Receive: func(ctx context.Context, r notify.Received) (notify.Taken, error) {
		return s.sender.Receive(ctx, r)
	}, Turns: capin.NewTurns(s.cfg.Node, s.nodes.topics())}
	inDeps.Listed = func(ctx context.Context, l notify.List) error { return s.sender.ReceiveList(ctx, l) }
	broadcastDeps := broadcast.Deps{Numbers: s.broadcastNumbers(), Open: s.storage.library().Open,
		Played: s.logBroadcast, Log: s.log}
	broadcastDeps.Failed = func(ctx context.Context, name, reference string, cause error) error {
		return s.sender.OutletFailed(ctx, name, reference, cause)
	}
	capDeps := capout.Deps{Site: s.cfg.Site.Name,
		Warnings: capout.Record{Record: s.node, Open: s.storage.library().Open}, Admits: w.exerciseFilter, Log: s.log}
	err := errors.Join(
		addWarningGateways(w, "senders", in.Senders, inDeps, capin.NewSender),
		addWarningGateways(w, "directories", in.Directories, inDeps,
			func(c capin.DirectorySettings, d capin.Deps) (*capin.Directory, error) {
				return capin.NewDirectory(c, d), nil
			}),
		addWarningGateways(w, "feeds", in.Feeds, inDeps, capin.NewFeed),
		addWarningGateways(w, "broadcast", out.Broadcast, broadcastDeps, broadcast.NewPlatform),
		addWarningGateways(w, "webhooks", out.Webhooks, s.log, webhook.New),
		addWarningGateways(w, "robots", out.Robots, s.log, grouprobot.NewOutlet),
		addWarningGateways(w, "cap", out.CAP, capDeps, capout.NewPoster),
		addWarningGateways(w, "cap_feeds", out.CAPFeeds, capDeps, capout.NewFeed),
		s.openSpoken(),
	)
	return w.gateways, err
}

// addWarningGateways creates the gateways of one list in the configuration, and registers each as an HTTP
// handler or an outlet, by the interfaces that it implements.
func addWarningGateways[S, D any, G transports.Gateway](w *warningGateways, key string, list []S, deps D,
	open func(S, D) (G, error)) error {
	for i, settings := range list {
		gateway, err := open(settings, deps)
		if err != nil {
			return fmt.Errorf("%s[%d] of the warnings: %w", key, i, err)
		}
		w.gateways = append(w.gateways, gateway)
		if h, ok := any(gateway).(http.Handler); ok {
			w.routes[gateway.Name()] = h
		}
		if o, ok := any(gateway).(notify.Outlet); ok {
			w.means.Outlets = append(w.means.Outlets, w.exerciseFilter.Outlet(o))
		}
	}
	return nil
}

// gatewayRoutes serves the gateways that take requests, and leaves all other paths to another handler.
func (s *warningDesk) gatewayRoutes(other http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		routes := maps.Clone(s.gateways.routes)
		maps.Copy(routes, s.equipment.devices.Handlers())
		routes.Beside(other).ServeHTTP(w, r)
	})
}

// openSpoken creates the caller and the announcer, which read warnings out in calls and in groups.
func (s *warningDesk) openSpoken() error {
	w, c := &s.gateways, s.cfg.WarningsOut.Calls
	voice, err := s.newWarningVoice()
	c.Trunks = s.cfg.WarningTrunks()
	w.caller = spoken.NewCaller(c,
		spoken.CallerDeps{Board: s.telephony.switchboard, Talks: s.speech.talks, Voice: voice,
			Admits: w.exerciseFilter})
	w.means.Caller, w.voice = w.caller, voice
	w.means.TestCall = w.caller.TestPerson
	w.means.Announcer = spoken.Announcer{Talks: s.speech.talks, Voice: voice, Conference: s.people.directory.Duplex,
		Dispatches: s.people.directory.Everywhere, NewID: newID}
	w.means.NoTrunk = w.caller.NoTrunk
	w.means.NoSpeech = func() bool { return voice.Check() != nil }
	w.means.OutsideLines = func() int { return s.telephony.noticeLines(w.caller.Trunks()) }
	w.means.Outages = s.outages
	s.watchSpeech(voice)
	return err
}

// outages implements notify.Means.Outages. A gateway works if it does at any node, since every node sends.
func (s *warningDesk) outages() (down notify.Outages) {
	up := make(map[string]bool)
	for _, g := range s.equipment.gateways.All() {
		up[g.Name] = up[g.Name] || g.Up
	}
	for name, isUp := range up {
		if !isUp && s.equipment.devices.Texter(name) != nil {
			down.Texters = append(down.Texters, name)
		}
	}
	down.Trunks = !slices.ContainsFunc(s.gateways.caller.Trunks(), s.telephony.trunkUp)
	return down
}

// replied tells the sender about a text from outside, and reports whether it confirmed a notice.
// otherTextAt is when the number was sent some other text, which the reply may be about instead.
func (s *warningDesk) replied(ctx context.Context, number, text string, otherTextAt time.Time) (bool, error) {
	if at := s.problemsSentAt(number); at.After(otherTextAt) {
		otherTextAt = at
	}
	return s.sender.RepliedAfter(ctx, number, text, s.sender.OtherTextAt(number, text, otherTextAt))
}

// broadcastNumbers returns the source of sequence numbers for broadcast packets. Each node uses its own share
// (lane) of the numbers, chosen by the rank of its name, so that no two nodes use the same number.
func (s *warningDesk) broadcastNumbers() *broadcast.Numbers {
	file := sealed.JSON[uint64]{Vault: s.data.Vault, Name: filepath.Join(s.cfg.Data, "broadcast-number.json")}
	return &broadcast.Numbers{Load: file.Load, Save: file.Save, Restored: s.restoredAt,
		Lane: func() (index, count int) {
			others := s.node.OtherNodes()
			for _, n := range others {
				if n.Node < s.cfg.Node {
					index++
				}
			}
			return index, len(others) + 1
		}}
}

// restoredAt returns when a restore or a recovery began the site's incarnation, or the zero time.
func (s *warningDesk) restoredAt() time.Time {
	r, err := state.Look(s.node, func(v *state.View) (state.Recovery, error) {
		site, err := v.Site()
		if err != nil {
			return state.Recovery{}, err
		}
		return v.Recovery(site.Incarnation)
	})
	if err != nil {
		return time.Time{}
	}
	return time.UnixMilli(int64(r.At))
}

// logBroadcast writes a platform's result into the duty log. The request ID is derived from the text, so a
// repeated result is entered only once.
func (s *warningDesk) logBroadcast(ctx context.Context, platform string, r broadcast.Result) error {
	text := platform + "：" + r.String()
	return s.node.WriteOrHold(ctx, command.EntryAdd, fusion.ID{}.Derive(text),
		state.Entry{Kind: state.NoteEntry, Text: text})
}
