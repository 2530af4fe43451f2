package onesite

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// visitor is a console at a server that runs already.
type visitor struct {
	*federation.Desk

	mu    sync.Mutex
	heard [][]byte // Opus packets
}

// VisitCommand uses a test site like its first user: HOST:PORT USER, with the password on standard input. It
// loads the page, logs in, talks, listens and replays. The first login must change the password, so it
// prints the new one.
func VisitCommand(ctx context.Context, args []string, in io.Reader, out io.Writer) error {
	if len(args) != 2 {
		return harness.ErrUsage
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	password, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	s := &peer.Server{HTTP: args[0], User: args[1], Pass: strings.TrimSpace(password)}
	if s.Trust, err = peer.Certificate(ctx, s.HTTP); err != nil {
		return err
	}
	if err := loadPage(ctx, s.API()); err != nil {
		return err
	}
	if _, err := s.FirstLogin(ctx); err != nil {
		return err
	}
	if err := talkAndReplay(ctx, s); err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, s.Pass)
	return err
}

// loadPage loads the page and all files that it refers to.
func loadPage(ctx context.Context, api *peer.API) error {
	page, err := api.Raw(ctx, http.MethodGet, "/", nil, nil)
	if err != nil {
		return err
	}
	parts := regexp.MustCompile(`(?:src|href)="(/[^"]+)"`).FindAllSubmatch(page, -1)
	if len(parts) == 0 {
		return fmt.Errorf("the server has no console: %.200s", page)
	}
	for _, part := range parts {
		if _, err := api.Raw(ctx, http.MethodGet, string(part[1]), nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// talkAndReplay says a sentence in the first group, and checks that another console and the recording have
// it.
func talkAndReplay(ctx context.Context, s *peer.Server) error {
	said, err := speech.Load("pilot") // a recorded sentence
	if err != nil {
		return err
	}
	group := harness.Local(1)
	var both [2]*visitor
	for i := range both {
		if both[i], err = newVisitor(ctx, s, group); err != nil {
			return err
		}
		defer both[i].Close()
	}
	began := state.Millis(time.Now().Add(-time.Minute).UnixMilli())
	burst, err := both[0].say(ctx, group, said.Lead(0.3))
	if err != nil {
		return err
	}
	heard, err := both[1].sound()
	if err != nil {
		return err
	}
	if v := hearing.Compare(said, heard, hearing.Wide()); !v.Heard() {
		return fmt.Errorf("the other console did not hear the sentence: %v", v)
	}
	recording, err := both[1].replay(ctx, burst, began)
	if err != nil {
		return err
	}
	played, err := speech.Decode(ctx, recording, said.Rate)
	if err != nil {
		return err
	}
	if v := hearing.Compare(said, played, hearing.Wide()); !v.Heard() {
		return fmt.Errorf("the recording does not hold the sentence: %v", v)
	}
	return nil
}

func newVisitor(ctx context.Context, s *peer.Server, group fusion.Number) (v *visitor, err error) {
	v = &visitor{}
	if v.Desk, err = harness.OpenDesk(ctx, s, peer.Account{User: s.User, Password: s.Pass}, v.hear,
		sdk.Handler{}); err != nil {
		return nil, err
	}
	_, err = v.Session.Join(ctx, fusion.GroupTalk(group), false) // not as a monitor
	return v, err
}

func (v *visitor) hear(p media.Packet) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.heard = append(v.heard, bytes.Clone(p.Payload))
}

func (v *visitor) sound() (speech.Sound, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return harness.DecodeOpus(v.heard)
}

// say takes the floor, says a sentence and releases the floor.
func (v *visitor) say(ctx context.Context, group fusion.Number, s speech.Sound) (burst fusion.ID, err error) {
	to := fusion.GroupTalk(group)
	if burst, err = v.Press(ctx, sdk.Press{Talks: []fusion.Talk{to}}); err != nil {
		return burst, err
	}
	return burst, errors.Join(harness.SpeakAt(ctx, v.Desk, s.Frames(codec.PCMRate)), v.Session.Release(ctx, to))
}

// replay waits until the burst is in the timeline, and returns its recording.
func (v *visitor) replay(ctx context.Context, id fusion.ID, since state.Millis) ([]byte, error) {
	if err := harness.Poll(ctx, 100*time.Millisecond, func() (bool, error) {
		list, err := v.Client.Bursts(ctx, sdk.BurstFilter{From: since})
		return slices.ContainsFunc(list, func(b state.Burst) bool { return b.ID == id }), err
	}); err != nil {
		return nil, fmt.Errorf("the burst is not in the timeline: %w", err)
	}
	in, err := v.Client.Audio(ctx, id, false) // as Ogg Opus, not raw
	if err != nil {
		return nil, err
	}
	recording, err := io.ReadAll(in)
	return recording, errors.Join(err, in.Close())
}
