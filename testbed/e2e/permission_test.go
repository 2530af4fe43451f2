package e2e

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/peer"
)

// wantFault checks the fault and the reason of an error from the Go client.
func wantFault(t *testing.T, what string, err error, fault fusion.Fault, want string) {
	t.Helper()
	if err == nil || fusion.FaultOf(err) != fault || fusion.ReasonOf(err) != want {
		t.Errorf("%s: %v, want %v: %s", what, err, fault, want)
	}
}

func TestNobodyIsHeardWithoutTheFloor(t *testing.T) {
	b := sharedServer(t)
	member, listener, stranger := b.person(t, fusion.Operator), b.person(t, fusion.Operator), b.person(t, fusion.Operator)
	closed := b.group(t, false, state.Member{Unit: member.unit, Talk: true}, state.Member{Unit: listener.unit})
	other := b.group(t, true)
	m, l, s := openConsole(t, b.sdk(t, member)), openConsole(t, b.sdk(t, listener)), openConsole(t, b.sdk(t, stranger))
	m.join(t, closed)
	l.join(t, closed)
	s.join(t, other)

	_, err := s.session.Join(t.Context(), fusion.GroupTalk(closed), false)
	wantFault(t, "a stranger joins", err, fusion.NotAllowed, "not_a_member")
	_, err = s.session.Join(t.Context(), fusion.GroupTalk(closed), true)
	wantFault(t, "a stranger monitors", err, fusion.NotAllowed, "right_missing")
	_, err = s.session.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(closed)}})
	wantFault(t, "a stranger presses", err, fusion.Conflict, "not_joined")
	err = s.session.ForceClear(t.Context(), fusion.GroupTalk(closed))
	wantFault(t, "a stranger force-clears", err, fusion.NotAllowed, "right_missing")

	// Speech that is sent without the floor is counted and dropped.
	before := b.metric(t, "guantong_api_uplink_without_floor_total")
	if _, err := l.session.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(closed)}}); err == nil {
		if i := l.next(t, talk.Denied); i.Cause == "" {
			t.Errorf("a listener's press is denied without a cause: %+v", i)
		}
	}
	l.say(t, 15)
	s.say(t, 15)
	b.awaitMetricAbove(t, "guantong_api_uplink_without_floor_total", before+29)

	// The floor of one group doesn't allow anybody to talk in another one, and its members can go on.
	s.press(t, other)
	s.say(t, 15)
	if n := m.heard.Load() + l.heard.Load(); n != 0 {
		t.Errorf("%d packets were heard in a group whose floor nobody had", n)
	}
	m.press(t, closed)
	sent := m.say(t, 25)
	eventually(t, "the member is heard", func() bool { return l.heard.Load() >= int64(sent) })
	if n := s.heard.Load(); n != 0 {
		t.Errorf("a stranger heard %d packets", n)
	}
}

// awaitBurst waits until a burst is indexed, and returns it.
func awaitBurst(t *testing.T, a *peer.API, id fusion.ID) state.Burst {
	t.Helper()
	var found state.Burst
	eventually(t, "the burst "+id.String()+" is indexed", func() bool {
		list, err := peer.List[state.Burst](t.Context(), a, "/bursts")
		if err != nil {
			return false
		}
		for _, x := range list {
			if x.ID == id {
				found = x
				return true
			}
		}
		return false
	})
	return found
}

func TestRevocationCutsOffAtOnce(t *testing.T) {
	b := sharedServer(t)
	for name, revoke := range map[string]func(t *testing.T, p person){
		"the user is disabled": func(t *testing.T, p person) {
			u := find(t, b, "/users", func(u state.User) bool { return u.Name == p.name })
			u.Disabled = true
			b.mustCall(t, http.MethodPut, "/users/"+p.name, map[string]any{"user": u}, nil)
		},
		"the unit is revoked": func(t *testing.T, p person) {
			u := find(t, b, "/units", func(u state.Unit) bool { return u.Number == p.unit })
			u.Revoked = true
			b.mustCall(t, http.MethodPut, "/units/"+p.unit.String(), u, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			revoked := b.person(t, fusion.Operator)
			api := b.login(t, revoked)
			g := b.group(t, true)
			listener, talker := openConsole(t, b.sdk(t, b.person(t, fusion.Operator))), openConsole(t, b.sdk(t, revoked))
			listener.join(t, g)
			talker.join(t, g)
			id := talker.press(t, g)
			sent := talker.say(t, 25)
			eventually(t, "it is heard", func() bool { return listener.heard.Load() >= int64(sent) })
			before := time.Now()
			revoke(t, revoked)
			select {
			case <-talker.session.Done():
			case <-time.After(3 * time.Second):
				t.Fatal("the WebSocket was not ended within 3 s")
			}
			wantFault(t, "the goodbye", talker.session.Err(), fusion.CutOff, "revoked")
			t.Logf("cut after %v", time.Since(before))
			heardBefore := listener.heard.Load()
			speech, err := frames()
			if err != nil {
				t.Fatal(err)
			}
			for i := range 10 {
				_ = talker.media.Send(speech[i], opusFrameSamples, false) // the server may have closed it by now
			}
			listener.press(t, g) // the floor is free
			if n := listener.heard.Load(); n != heardBefore {
				t.Errorf("%d packets were heard after the end", n-heardBefore)
			}
			if burst := awaitBurst(t, b.admin, id); burst.Duration < 400 || burst.EndCause == "" {
				t.Errorf("the recording: %+v", burst)
			}
			wantRefusal(t, "its old session", api.Call(t.Context(), http.MethodGet, "/me", nil, nil), 401, "login")
			_, _, err = b.API().Login(t.Context(), revoked.name, revoked.password)
			wantRefusal(t, "a new log-in", err, 403, "user_disabled")
		})
	}
}

// find returns the object in a list that matches.
func find[T any](t *testing.T, b *bench, path string, match func(T) bool) T {
	t.Helper()
	list, err := peer.List[T](t.Context(), b.admin, path)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range list {
		if match(x) {
			return x
		}
	}
	t.Fatal(errors.New(path + ": not there"))
	panic("unreachable")
}
