package mumble

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/talk"
)

// The users that an app sees. Besides these, each group has a loudspeaker, whose session is the group's number.
const (
	ownSession       = 1
	dutySession      = 2 // plays tones, and takes texts for the duty room
	announcerSession = 3 // reads texts out
	firstSender      = 100
)

// rootChannel stands for the site. Any other channel's ID is its group's number.
const rootChannel = 0

// channel is a group as one app has it.
type channel struct {
	Group
	options   talk.JoinOptions
	listening bool // the app has asked to hear it from another channel
	leg       *leg // nil while the app doesn't hear it
}

// welcome describes the server, in the order that apps expect.
func (s *session) welcome() {
	p := s.profile.Load()
	s.send(protocol.CodecVersion, protocol.With(protocol.CodecAlpha, 0).With(protocol.CodecBeta, 0).
		With(protocol.CodecUseAlpha, 1).With(protocol.CodecOpus, 1))
	s.send(protocol.ChannelState, protocol.With(protocol.ChannelID, rootChannel).WithText(protocol.ChannelName, p.Site))
	s.addUser(ownSession, p.Name, rootChannel)
	s.addUser(dutySession, nameDutyRoom, rootChannel)
	s.addUser(announcerSession, nameAnnouncer, rootChannel)
	s.updateChannels()
	text := s.whereText() + textWelcome
	if s.gateway.settings.TLSOnly {
		text += textTLSOnly
	}
	s.send(protocol.ServerSync, protocol.With(protocol.SyncSession, ownSession).
		With(protocol.SyncBandwidth, maxBandwidth).WithText(protocol.SyncWelcome, toHTML(text)).
		With(protocol.SyncPermissions, permissions))
	s.send(protocol.ServerConfig, protocol.With(protocol.ConfigHTML, 1).With(protocol.ConfigTextLength, maxText).
		With(protocol.ConfigImageLength, maxText))
	s.send(protocol.SuggestConfig, protocol.With(protocol.SuggestPushToTalk, 1))
}

func (s *session) addUser(id uint64, name string, channelID uint64) {
	s.send(protocol.UserState, protocol.With(protocol.UserSession, id).WithText(protocol.UserName, name).
		With(protocol.UserChannel, channelID))
}

func (s *session) whereText() string {
	if c := s.channels[s.current]; c != nil {
		return fmt.Sprintf(textTalksIn, c.Name)
	}
	return textNoGroup
}

// updateChannels shows the groups that the unit may join. It reports whether the app had to change its channel.
func (s *session) updateChannels() (moved bool) {
	p, gone := s.profile.Load(), s.channels
	s.channels = make(map[fusion.Number]*channel)
	var rescue fusion.Number // a new rescue's group gets the key and the texts, as on the phone's page
	for _, g := range p.Groups {
		opt, err := s.gateway.deps.Membership(p.Unit, g.Number)
		if err != nil || (len(s.channels) >= maxChannels && !g.Member) {
			continue
		}
		opt.Via, opt.Terminal = presence.Mumble, s.id
		if g.Rescue && g.Member && gone[g.Number] == nil {
			rescue = g.Number
		}
		c := cmp.Or(gone[g.Number], &channel{})
		s.updateChannel(c, g, opt)
		s.channels[g.Number] = c
		delete(gone, g.Number)
	}
	if s.channels[s.current] == nil || rescue != 0 {
		next := fusion.Number(rootChannel)
		if rescue != 0 {
			next = rescue
		} else if s.channels[p.Channel] != nil {
			next = p.Channel
		} else if list := s.rankedChannels(); len(list) > 0 {
			next = list[0].Number
		}
		if moved, s.current = next != s.current, next; moved {
			s.send(protocol.UserState, ownState().With(protocol.UserChannel, uint64(next)))
		}
	}
	for n, c := range gone {
		s.leave(c)
		if c.listening {
			s.send(protocol.UserState, ownState().With(protocol.UserUnlisten, uint64(n)))
		}
		s.send(protocol.UserRemove, protocol.With(protocol.RemoveSession, uint64(n)))
		s.send(protocol.ChannelRemove, protocol.With(protocol.ChannelID, uint64(n)))
	}
	s.updateSeats()
	return moved
}

func (s *session) updateChannel(c *channel, g Group, opt talk.JoinOptions) {
	id := uint64(g.Number)
	if c.Name != g.Name {
		s.send(protocol.ChannelState, protocol.With(protocol.ChannelID, id).With(protocol.ChannelParent, rootChannel).
			WithText(protocol.ChannelName, g.Name))
	}
	if c.Number == 0 {
		s.addUser(id, g.Name, id)
	}
	if c.options != opt || c.Conference != g.Conference {
		s.leave(c) // updateSeats joins again
	}
	c.Group, c.options = g, opt
}

// rankedChannels lists the channels, beginning with those in which the person most likely wants to talk.
func (s *session) rankedChannels() []*channel {
	rank := func(c *channel) int {
		return slices.Index([]bool{c.Number == s.current, c.Member && c.options.MayTalk && !c.Conference, c.Member,
			true}, true)
	}
	return slices.SortedFunc(maps.Values(s.channels), func(a, b *channel) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Number, b.Number))
	})
}
