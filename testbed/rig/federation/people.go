package federation

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// FrameTime is the length of speech in one packet.
const FrameTime = 20 * time.Millisecond

// frameSamples is FrameTime at Opus's 48 kHz.
const frameSamples = 960

// AddUser creates a unit and a user with one role, and returns the login. If the server wants a new password
// at first use, AddUser sets one.
func AddUser(ctx context.Context, s *peer.Server, admin *peer.API, name string, n fusion.Number, role fusion.Role) (peer.Account, error) {
	if err := PutUnit(ctx, admin, state.Unit{Number: n, Name: name, Kind: state.PersonUnit}); err != nil {
		return peer.Account{}, err
	}
	body := map[string]any{"user": state.User{Name: name, Unit: n, Roles: []fusion.Role{role}}}
	var created struct {
		Password string `json:"password"`
	}
	if err := admin.Call(ctx, http.MethodPut, "/users/"+name, body, &created); err != nil {
		return peer.Account{}, err
	}
	session, reply, err := s.API().Login(ctx, name, created.Password)
	if err != nil {
		return peer.Account{}, err
	}
	account := peer.Account{User: name, Password: created.Password}
	if reply.Me != nil && reply.Me.User.MustChange {
		account.Password += "-Drill2"
		err = session.Call(ctx, http.MethodPost, "/me/password",
			map[string]string{"old": created.Password, "new": account.Password}, nil)
	}
	return account, err
}

// PutUnit creates or changes a unit.
func PutUnit(ctx context.Context, admin *peer.API, u state.Unit) error {
	return admin.Call(ctx, http.MethodPut, "/units/"+u.Number.String(), u, nil)
}

// AddPhone creates a unit with an extension, and returns the account.
func AddPhone(ctx context.Context, admin *peer.API, name string, n fusion.Number) (peer.Account, error) {
	if err := PutUnit(ctx, admin, state.Unit{Number: n, Name: name, Kind: state.PhoneUnit}); err != nil {
		return peer.Account{}, err
	}
	user := fmt.Sprintf("%04d", n.Local())
	body := map[string]any{"extension": state.Extension{Unit: n, Username: user}}
	var created struct {
		Password string `json:"password"`
	}
	err := admin.Call(ctx, http.MethodPut, "/extensions/"+n.String(), body, &created)
	return peer.Account{User: user, Password: created.Password}, err
}

// Speaker is a person at a console who talks in one group.
type Speaker struct {
	*Desk
	group  fusion.Talk
	frames [][]byte
}

// NewSpeaker opens a console at a node with the login of api, and waits until it can talk. Each call of Say
// then lasts this many seconds.
func NewSpeaker(ctx context.Context, n *site.Node, api *peer.API, group fusion.Number, seconds float64) (s *Speaker, err error) {
	sentence, err := speech.Load("dispatcher")
	if err != nil {
		return nil, err
	}
	s = &Speaker{group: fusion.GroupTalk(group)}
	const pause = 0.1 // s between repetitions of the sentence
	if s.frames, err = load.OpusFrames(sentence.Loop(pause, seconds).Cut(0, seconds)); err != nil {
		return nil, err
	}
	client := sdk.New("https://"+n.HTTP, sdk.Options{TLS: peer.Pinned(n.Trust)})
	client.SetToken(api.Token())
	if s.Desk, err = OpenDesk(ctx, client, nil, sdk.Handler{}); err != nil {
		return nil, fmt.Errorf("a speaker at %s: %w", n.ID, err)
	}
	const monitor = false
	if _, err := s.Session.Join(ctx, s.group, monitor); err != nil {
		s.Close()
		return nil, fmt.Errorf("a speaker at %s: %w", n.ID, err)
	}
	return s, nil
}

// Say requests the floor, speaks, and releases it. It returns the burst's ID, and how long it took to get the
// floor.
func (s *Speaker) Say(ctx context.Context) (burst fusion.ID, access time.Duration, err error) {
	began := time.Now()
	if burst, err = s.Press(ctx, sdk.Press{Talks: []fusion.Talk{s.group}}); err != nil {
		return burst, 0, err
	}
	access = time.Since(began)
	tick := time.NewTicker(FrameTime)
	defer tick.Stop()
	for i, f := range s.frames {
		if err := s.Line.Send(f, frameSamples, i == 0); err != nil {
			return burst, access, err
		}
		<-tick.C
	}
	return burst, access, s.Session.Release(ctx)
}
