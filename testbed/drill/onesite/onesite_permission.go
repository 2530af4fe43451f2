package onesite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// withoutPermission checks that a stranger can neither join nor hear a closed group, and that a member who
// may only listen can't talk. Requests that the page doesn't offer are sent on a WebSocket of the same user.
func (s *oneSiteDrill) withoutPermission(ctx context.Context, d *harness.Drill) error {
	if err := errors.Join(s.chief.Tune(ctx, s.groups, s.closedGroup), s.brigade.Dial(ctx, s.closedGroup)); err != nil {
		return err
	}
	if err := s.strangersAreRefused(ctx, d); err != nil {
		return err
	}
	if err := d.SayTo(ctx, "a closed group", s.chief, []*harness.Station{s.brigade},
		[]*harness.Station{s.officer, s.pilot}, &s.timing); err != nil {
		return err
	}
	if err := s.listenerIsDenied(ctx, d); err != nil {
		return err
	}
	return s.floorIsNotTaken(ctx, d)
}

// strangersAreRefused tries to join the closed group through the protocol and by telephone.
func (s *oneSiteDrill) strangersAreRefused(ctx context.Context, d *harness.Drill) error {
	refusal, err := s.ask(ctx, s.officer.Account, map[string]any{"t": "join", "id": 2, "talk": s.closedGroup.String()})
	if err != nil {
		return err
	}
	d.Check("the officer joins a group that is closed to it, past its page", "error", refusal.T, refusal.T == "error")
	short, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	before := s.pilot.Mark()
	err = s.pilot.Dial(short, s.closedGroup)
	// The telephone records each call in a new file.
	if after := s.pilot.Mark(); err == nil && after.File == before.File {
		err = errors.New("no call was set up")
	}
	got := "the call was answered"
	if err != nil {
		got = "refused"
	}
	// The server may answer such a call to say that the caller is no member. But the telephone must not hear
	// the group, which withoutPermission checks next.
	d.Say("the pilot calls the closed group: %s", got)
	return nil
}

// ask opens a WebSocket for an account, sends one request with ID 2, and returns the answer.
func (s *oneSiteDrill) ask(ctx context.Context, a peer.Account, request any) (peer.Frame, error) {
	w, err := s.open(ctx, a)
	if err != nil {
		return peer.Frame{}, err
	}
	defer w.Close()
	return roundTrip(ctx, w, request)
}

// askTime is how long the server may take for a welcome or an answer.
const askTime = 10 * time.Second

// open opens a WebSocket for an account, without its page.
func (s *oneSiteDrill) open(ctx context.Context, a peer.Account) (*peer.Socket, error) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	session, _, err := s.server.API().Login(ctx, a.User, a.Password)
	if err != nil {
		return nil, err
	}
	const onlyNewEvents = -1
	w, err := session.Dial(ctx, onlyNewEvents)
	if err != nil {
		return nil, err
	}
	if _, err := w.Until(ctx, func(f peer.Frame) bool { return f.T == "welcome" }); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// roundTrip sends a request with ID 2 and returns the answer.
func roundTrip(ctx context.Context, w *peer.Socket, request any) (peer.Frame, error) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	if err := w.Send(request); err != nil {
		return peer.Frame{}, err
	}
	return w.Until(ctx, func(f peer.Frame) bool { return string(f.Re) == "2" }) // Re is the ID that it answers
}

// listenerIsDenied has the officer press in a group in which it may only listen.
func (s *oneSiteDrill) listenerIsDenied(ctx context.Context, d *harness.Drill) error {
	if err := errors.Join(s.chief.Tune(ctx, s.groups, s.listenOnlyGroup),
		s.officer.Tune(ctx, s.groups, s.listenOnlyGroup)); err != nil {
		return err
	}
	m := s.chief.Mark()
	from, to, err := s.officer.Talk(ctx)
	if err != nil {
		return err
	}
	harness.Sleep(ctx, 500*time.Millisecond)
	events, err := s.officer.Page.Events(ctx)
	if err != nil {
		return err
	}
	shown := "nothing"
	for _, e := range events {
		isKeyState := e.ID == "ptt-state" && e.What == "data-state"
		duringPress := e.At > from && e.At < to+500 // in ms
		if isKeyState && duringPress && e.Value != "idle" {
			shown = e.Value
		}
	}
	d.Check("the officer presses where it may only listen", "denied", shown, shown == "denied")
	return d.Deaf(ctx, "a group to listen to", s.officer, s.chief, m)
}

// floorIsNotTaken has the officer press, without its page, in a closed group that it hasn't joined. The
// officer stays connected while a member checks who talks, since a client that leaves loses the floor.
func (s *oneSiteDrill) floorIsNotTaken(ctx context.Context, d *harness.Drill) error {
	officer, err := s.open(ctx, s.officer.Account)
	if err != nil {
		return err
	}
	defer officer.Close()
	press := map[string]any{"t": "press", "id": 2, "talks": []string{s.closedGroup.String()}, "request": "0123456789abcdef0123456789abcdef", "precedence": "routine"}
	answer, err := roundTrip(ctx, officer, press)
	if err != nil {
		return err
	}
	harness.Sleep(ctx, 300*time.Millisecond) // the floor is granted after the answer
	talker, err := s.talker(ctx, s.closedGroup)
	if err != nil {
		return err
	}
	d.Check("the officer takes the floor of a group that is closed to it, past its page", "error, no talker",
		fmt.Sprintf("%s, talker %s", answer.T, talker), answer.T == "error" && talker == 0)
	return nil
}

// talker returns the talker of a group, as the server tells a member who joins, or 0.
func (s *oneSiteDrill) talker(ctx context.Context, g fusion.Number) (fusion.Number, error) {
	f, err := s.ask(ctx, s.chief.Account, map[string]any{"t": "join", "id": 2, "talk": g.String()})
	if err != nil {
		return 0, err
	}
	if f.T != "joined" {
		return 0, fmt.Errorf("a member joins %s: %s", g, f.Raw)
	}
	var state wire.TalkState
	err = json.Unmarshal(f.Raw, &state)
	return state.Talker, err
}
