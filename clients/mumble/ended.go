package mumble

import (
	"errors"
	"os"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
)

// endedListenTime is enough to type a call for help. On a lasting connection the app would look as if it got orders.
const endedListenTime = 3 * time.Minute

// endedPermissions are Mumble's bits for traverse, enter and write texts.
const endedPermissions = 0x2 | 0x4 | 0x200

// hearEnded takes calls for help from an app whose secret was once ours. An app sends texts only after a log-in, so it
// gets an empty server, which tells nothing of the site. The connection still counts as one that hasn't logged in.
func (s *session) hearEnded(auth protocol.Message) error {
	s.gateway.counters.refusedLogins.Add(1)
	defer s.running.Wait()
	defer s.stop()
	s.running.Go(s.write)
	s.welcomeEnded()
	call, limit := s.gateway.callOfEnded(auth), rate.NewLimiter(messageRate, messageBurst)
	_ = s.conn.SetReadDeadline(time.Now().Add(endedListenTime)) // on a closed connection the read fails too
	for limit.Wait(s.ctx) == nil {
		t, m, err := protocol.Read(s.conn, nil, maxMessage)
		switch {
		case errors.Is(err, os.ErrDeadlineExceeded):
			s.expel(textEnded)
		case err != nil:
			return err
		case t == protocol.Ping:
			s.answerPing(m)
		case t == protocol.PermissionQuery:
			s.send(t, protocol.With(protocol.PermissionChannel, rootChannel).With(protocol.PermissionBits, endedPermissions))
		case t == protocol.TextMessage:
			if call.Text = typedText(m); s.gateway.deps.Help(call) {
				s.tell(textEndedHeard)
			} else {
				s.tell(textOnlyHelp)
			}
		}
	}
	return errRejected
}

func (s *session) welcomeEnded() {
	s.send(protocol.ChannelState, protocol.With(protocol.ChannelID, rootChannel).WithText(protocol.ChannelName, nameEnded))
	s.addUser(ownSession, nameSelf, rootChannel)
	s.addUser(dutySession, nameDutyRoom, rootChannel)
	s.addUser(announcerSession, nameAnnouncer, rootChannel)
	s.send(protocol.ServerSync, protocol.With(protocol.SyncSession, ownSession).With(protocol.SyncBandwidth, maxBandwidth).
		WithText(protocol.SyncWelcome, toHTML(textOnlyHelp)).With(protocol.SyncPermissions, endedPermissions))
}

// callOfEnded goes by the app's user name, which its link has set to the person's number. Nothing proves that.
func (g *Gateway) callOfEnded(auth protocol.Message) help.Call {
	const maxName = 60 // octets
	device := fusion.ID{}.Derive("mumble " + string(auth.Bytes(protocol.AuthPassword)))
	name := fusion.Label(string(auth.Bytes(protocol.AuthName)), maxName)
	c := help.Call{Device: "ended Mumble " + device.String(), Note: help.LoggedOut}
	site, _ := state.Look(g.deps.Record, (*state.View).Site) // without it the call names no unit
	if n, err := fusion.ParseNumber(name, site.Number); err == nil && n.Site() == site.Number {
		if unit, known := state.Find(g.deps.Record, (*state.View).Unit, n); known {
			c.Unit, name = n, unit.Label()
		}
	}
	c.Claims = "Mumble " + name
	return c
}
