package mumble_test

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports"
)

func (r *rig) changeUser(name string, change func(*state.UserChange)) {
	u, _ := state.Find(r.Record, (*state.View).User, name)
	x := state.UserChange{User: u}
	change(&x)
	r.Do(command.UserSet, x)
}

func (r *rig) enrolPhone(user string) (*peer.API, fusion.ID) {
	var invitation wire.PhoneInvitation
	var phone wire.PhoneReply
	var login wire.LoginReply
	nobody := r.admin.With("")
	r.ok(r.admin.Call(r.ctx, "POST", "/phones/invitations", wire.PhoneInvitationRequest{User: user}, &invitation))
	r.ok(nobody.Call(r.ctx, "POST", "/phones", wire.PhoneRequest{Code: invitation.Code}, &phone))
	r.ok(nobody.Call(r.ctx, "POST", "/phones/session", wire.PhoneLogin{ID: phone.ID, Secret: phone.Secret}, &login))
	return nobody.With(login.Token), phone.ID
}

func (r *rig) isRefused(link wire.MumbleLink, words string) {
	r.T.Helper()
	if _, err := mumbleapp.Connect(r.ctx, mumbleapp.Config{Link: link}); !strings.Contains(fmt.Sprint(err), words) {
		r.T.Errorf("the log-in ends with %v", err)
	}
}

// endsBy checks that a link's app is put out while it talks, and can then only call for help.
func (r *rig) endsBy(link wire.MumbleLink, end func()) {
	r.T.Helper()
	a := r.connect(mumbleapp.Config{Link: link, UDP: true})
	a.hold()
	r.until("alice talks", func() bool { return r.talker(first) == alice })
	end()
	a.await(func(s mumbleapp.Screen) bool { return s.Ended })
	r.until("alice is gone", func() bool { return r.talker(first) == 0 && !r.Presence.Of(alice).Online })
	a = r.connect(mumbleapp.Config{Link: link})
	r.ok(a.Write(first, "SOS 桥头"))
	a.shows("已收到你的求救")
	if c := <-r.calls; c.Unit != alice || !strings.Contains(c.Alert().Text, "未鉴权】SOS 桥头") {
		r.T.Errorf("the call is %+v", c)
	}
}

func TestARevokedAppCallsForHelpAndGetsNothingOfTheSite(t *testing.T) {
	withEachApp(t, func(t *testing.T, r *rig) {
		c := r.config(alice)
		r.Do(command.MumbleRevoke, state.IDKey{ID: c.Link.ID})
		c.UDP = false // it gets no key for datagrams
		revoked, member := r.connect(c), r.app(bob)
		revoked.shows("此链接已停用")
		revoked.say("x")
		r.ok(revoked.Type(first, "都撤了吗"), revoked.Type(first, "救命"))
		revoked.shows("已收到你的求救")
		if call := <-r.calls; call.Text != "救命" || call.Claims == "" || len(r.calls) != 0 {
			t.Errorf("the call is %+v, and %d more", call, len(r.calls))
		}
		r.app(alice).say("y")
		member.hears(first, "y")
		r.ok(revoked.Ping(r.ctx))
		revoked.await(func(s mumbleapp.Screen) bool { return len(s.Channels) == 1 && len(revoked.heard) == 0 })
		if member.Screen().Shows("都撤了吗") {
			t.Error("its text has reached the group")
		}
		c.Link.Secret += "x"
		r.isRefused(c.Link, "链接无效")
	})
}

func TestASecretEndsWithItsPhone(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	phone, id := r.enrolPhone("alice")
	r.endsBy(r.link(phone, 0), func() { r.link(phone, 0) })
	r.endsBy(r.link(phone, 0), func() { r.Do(command.PhoneRevoke, state.IDKey{ID: id}) })
}

func TestASecretEndsWithItsUser(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	r.endsBy(r.link(r.admin, alice), func() {
		r.changeUser("alice", func(x *state.UserChange) { x.User.Disabled = true })
		r.changeUser("alice", func(x *state.UserChange) { x.User.Disabled = false })
	})
	r.endsBy(r.link(r.admin, alice), func() {
		r.changeUser("alice", func(x *state.UserChange) { x.Secret = &state.UserSecret{Password: "$argon2id$new"} })
	})
	r.endsBy(r.link(r.admin, alice), func() { r.Do(command.UserDelete, state.NameKey{Name: "alice"}) })
}

func TestOnlyItsOwnerAndTheAdministratorManageADevice(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	owner := r.logIn("alice")
	link := r.link(owner, 0)
	path := "/mumble/devices/" + link.ID.String()
	adminsPhone, _ := r.enrolPhone("dave")
	for _, other := range []*peer.API{r.logIn("bob"), r.logIn("dora"), adminsPhone} {
		for _, err := range []error{
			other.Call(r.ctx, "POST", "/mumble/devices", wire.MumbleRequest{Unit: alice}, nil),
			other.Call(r.ctx, "GET", "/mumble/devices?unit=12001", nil, nil),
			other.Call(r.ctx, "DELETE", path, nil, nil),
		} {
			if !strings.Contains(fmt.Sprint(err), "admin_users") {
				t.Error(err)
			}
		}
	}
	r.endsBy(link, func() { r.ok(owner.Call(r.ctx, "DELETE", path, nil, nil)) })
}

func TestADeviceFollowsItsUserToAnotherUnit(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		c := r.config(alice)
		a := r.connect(c)
		r.changeUser("alice", func(x *state.UserChange) { x.User.Unit = carol })
		a.await(func(s mumbleapp.Screen) bool { return s.Ended })
		r.connect(c).shows("对“二组”讲话")
	})
}

func TestAFullGatewayStillLetsADeviceReturn(t *testing.T) {
	r := newRig(t, mumble.Settings{MaxClients: 1})
	c := mumbleapp.Config{Link: r.link(r.admin, alice)}
	old := r.connect(c)
	r.isRefused(r.link(r.admin, bob), net.ErrClosed.Error())
	r.connect(c)
	old.shows("另一处登录")
	if st := r.gateway.State(); st.Fault != transports.FaultOverloaded {
		t.Errorf("%+v", st)
	}
}

func TestBadInputEndsAConnectionBeforeItLearnsAnything(t *testing.T) {
	r := newRig(t, mumble.Settings{})
	link := r.link(r.admin, alice)
	for i, input := range [][]byte{
		{0, 2, 0, 1, 0, 0}, // only the header of 64 KiB
		protocol.Append(nil, protocol.Authenticate, []byte{0x0A, 9}),
		bytes.Repeat(protocol.Append(nil, protocol.Ping, nil), 8),
	} {
		conn := must(tls.Dial("tcp", link.Address, mumbleapp.Trusting(link)))
		must(conn.Write(input))
		got, _ := io.ReadAll(conn)
		_ = conn.Close()
		if !bytes.HasSuffix(got, []byte("Guantong")) || r.gateway.Stats().Malformed != uint64(i+1) {
			t.Errorf("input %d: %q, %+v", i, got, r.gateway.Stats())
		}
	}
	conn := must(net.Dial("udp", link.Address))
	defer conn.Close()
	must(conn.Write(make([]byte, 12))) // the ping of an app's list of servers
	r.until("the datagram is refused", func() bool { return r.gateway.Stats().BadDatagrams > 0 })
}

func TestAnAppReturnsToItsChannel(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		r.Do(command.MemberSet, state.Member{Group: second, Unit: alice, Talk: true})
		config := r.config(alice)
		a := r.connect(config)
		r.ok(a.Enter(r.ctx, second))
		r.until("the record has the channel", func() bool {
			return must(state.Look(r.Record, (*state.View).MumbleDevices))[0].Channel == second
		})
		a.Close()
		listener := r.app(carol)
		r.connect(config).say("x")
		listener.hears(second, "x")
	})
}

func TestAPersonWithTwoAppsIsOneListener(t *testing.T) {
	withEachApp(t, func(_ *testing.T, r *rig) {
		r.app(alice)
		r.app(alice)
		r.until("both have joined, and count once", func() bool {
			st, _ := r.Talks.State(fusion.GroupTalk(first))
			return len(st.Seats) == 2 && len(st.Deaf) == 0 && st.Hearing == 1
		})
	})
}
