package field

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// TalkConfig configures a terminal's log-in for live speech, its microphone and its loudspeaker.
type TalkConfig struct {
	Nodes          []string // https://host:8443
	User, Password string
	TLS            *tls.Config
	Record, Play   []string      // commands; empty: no microphone, no loudspeaker
	Bitrate        int           // bit/s of Opus
	Longest        time.Duration // of one key press
	Groups         func() ([]state.Group, error)
	// Stores and sends speech that wasn't heard live.
	Keep func(context.Context, Draft, Enclosed) (Entry, error)
	// Without a command there is no camera.
	Camera CameraConfig
	Log    *slog.Logger
}

// Talk (通话) is live speech over the client API, while there is an IP link. Each key press is also recorded.
// If it wasn't sent live, it goes later as a file.
type Talk struct {
	cfg     TalkConfig
	speaker *speaker
	camera  *camera // nil: none

	mu            sync.Mutex
	roamer        *sdk.Roamer // keeps a session, and moves it when its node is lost; nil: not logged in
	line          *media.Line // the audio connection
	mediaUp       bool
	notLiveReason string
	floors        map[fusion.Talk]talk.Indication
	press         *press
}

// press is one press of the key to talk.
type press struct {
	group       fusion.Number
	request     fusion.ID
	live        bool         // live speech was possible, so the floor was requested
	session     *sdk.Session // at the press; another one at the release means that the node was lost
	granted     bool
	denialCause string        // why the floor was denied or revoked
	ended       chan struct{} // closed when recording has stopped
	stop        context.CancelFunc
	released    bool // the key was released; guards against a second Release

	awaitingGrant [][]byte // the last 200 ms before the floor was granted
	unsentFrames  int      // frames that weren't sent live
	frames        int
	file          bytes.Buffer
	ogg           *ogg.Writer
}

const (
	maxFramesAwaitingGrant = 10                     // 200 ms
	minStoredFrames        = maxFramesAwaitingGrant // a shorter press isn't sent as a file
	maxUnsentFrames        = 25                     // frames not sent live before the burst goes as a file: half a second
	opusSamples            = 960                    // in a frame: 20 ms at 48 kHz
	framesPerSecond        = 50

	releaseTimeout = 4 * time.Second // for the answer of a node that may have died
)

// NewTalk creates a Talk. Run logs in.
func NewTalk(cfg TalkConfig) *Talk {
	t := &Talk{
		cfg: cfg, speaker: newSpeaker(cfg.Play, cfg.Log), floors: make(map[fusion.Talk]talk.Indication),
		notLiveReason: "not logged in yet",
	}
	if len(cfg.Camera.Command) > 0 {
		cfg.Camera.Log = cfg.Log
		t.camera = newCamera(cfg.Camera)
	}
	return t
}

// groupNumbers returns the terminal's groups.
func (t *Talk) groupNumbers() (list []fusion.Number) {
	groups, err := t.cfg.Groups()
	if err != nil {
		return nil // then only dispatchers see the camera, until the terminal moves to another node
	}
	for _, g := range groups {
		list = append(list, g.Number)
	}
	return list
}

// TalkState is the state of speech at the terminal.
type TalkState struct {
	Live    bool          `json:"live"`          // speech is sent and heard live
	Why     string        `json:"why,omitempty"` // why it isn't live
	Pressed fusion.Number `json:"pressed,omitempty"`
	Asks    bool          `json:"asks,omitempty"` // waits for an answer to the request for the floor
	Granted bool          `json:"granted,omitempty"`
	Denied  string        `json:"denied,omitempty"`
	// Recording has stopped: the press was too long, or the microphone failed.
	Over   bool              `json:"over,omitempty"`
	Floors []talk.Indication `json:"floors"` // who talks where
}

// nodeSession returns the session at a node, or nil. The caller holds mu.
func (t *Talk) nodeSession() *sdk.Session {
	if t.roamer == nil {
		return nil
	}
	return t.roamer.Session()
}

// State returns the state of speech.
func (t *Talk) State() TalkState {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := TalkState{Live: t.nodeSession() != nil && t.mediaUp, Why: t.notLiveReason, Floors: []talk.Indication{}}
	if s.Live {
		s.Why = ""
	}
	for _, i := range t.floors {
		s.Floors = append(s.Floors, i)
	}
	if p := t.press; p != nil {
		s.Pressed, s.Granted, s.Denied = p.group, p.granted, p.denialCause
		s.Asks = p.live && !p.granted && p.denialCause == ""
		select {
		case <-p.ended:
			s.Over = true
		default:
		}
	}
	return s
}

// Run logs in, and logs in again whenever the link returns, until ctx ends.
func (t *Talk) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	if len(t.cfg.Play) > 0 {
		running.Go(func() { t.speaker.run(ctx) })
	}
	if t.camera != nil {
		running.Go(func() { t.camera.run(ctx) })
	}
	backoff := jobs.Backoff{First: time.Second, Longest: 30 * time.Second}
	backoff.Reconnect(ctx, time.Minute, func() { t.sessionEnded(t.runSession(ctx)) })
}

func (t *Talk) sessionEnded(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.roamer, t.mediaUp, t.floors = nil, false, make(map[fusion.Talk]talk.Indication)
	if err != nil {
		t.notLiveReason = err.Error()
	}
}

const loginTimeout = 20 * time.Second

// runSession logs in once, and returns when that log-in ends.
func (t *Talk) runSession(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	client := sdk.New(t.cfg.Nodes[0], sdk.Options{TLS: t.cfg.TLS, Nodes: t.cfg.Nodes[1:]})
	limited, stop := context.WithTimeout(ctx, loginTimeout)
	reply, err := client.Login(limited, t.cfg.User, t.cfg.Password, "")
	stop()
	switch {
	case err != nil:
		return fmt.Errorf("log in: %w", err)
	case reply.NeedsTOTP:
		return errors.New("log in: a terminal's user has no second factor")
	case reply.Me != nil && reply.Me.User.MustChange:
		return errors.New("log in: the password must be changed first, at a console")
	}
	line, err := media.NewLine(media.Config{Slots: 4, Receive: t.speaker.put})
	if err != nil {
		return err
	}
	defer func() { _ = line.Close() }() // its node may be lost
	handler := sdk.Handler{Floor: t.onFloor, Media: t.setMediaUp}
	if t.camera != nil {
		handler.VideoRate = t.camera.setWantedRate
	}
	const fromNow = -1 // no past events
	roamer := client.Roam(sdk.RoamConfig{After: fromNow, Handler: handler, Attach: func(ctx context.Context, s *sdk.Session) error {
		if err := line.Attach(ctx, s.Offer); err != nil || t.camera == nil {
			return err
		}
		return t.camera.attach(ctx, s, t)
	}})
	t.mu.Lock()
	t.roamer, t.line = roamer, line
	t.mu.Unlock()
	running.Go(func() { t.stayInGroups(ctx, roamer) })
	return roamer.Run(ctx)
}

func (t *Talk) setMediaUp(up bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mediaUp = up
}

// stayInGroups keeps the terminal in all its groups.
func (t *Talk) stayInGroups(ctx context.Context, r *sdk.Roamer) {
	joined := make(map[fusion.Number]bool)
	for ctx.Err() == nil {
		groups, err := t.cfg.Groups()
		wanted := make(map[fusion.Number]bool)
		for _, g := range groups {
			wanted[g.Number] = true
			if err == nil && !joined[g.Number] {
				const monitor = false
				if _, refused := r.Join(ctx, fusion.GroupTalk(g.Number), monitor); refused != nil {
					t.cfg.Log.InfoContext(ctx, "a group is not joined", "group", g.Number, "error", refused)
					continue
				}
				joined[g.Number] = true
			}
		}
		for n := range joined {
			if err == nil && !wanted[n] {
				delete(joined, n)
				// Fails only without a node, and then the terminal is in no group.
				_ = r.Leave(ctx, fusion.GroupTalk(n))
			}
		}
		jobs.Pause(ctx, 2*time.Second)
	}
}

// onFloor handles an indication of floor control.
func (t *Talk) onFloor(i talk.Indication) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch i.Kind {
	case talk.Idle, talk.Ended, talk.Revoked, talk.Denied:
		delete(t.floors, i.Talk)
	case talk.Taken, talk.Granted:
		t.floors[i.Talk] = i
	}
	p := t.press
	if p == nil || i.Talk != fusion.GroupTalk(p.group) {
		return
	}
	switch i.Kind {
	case talk.Granted:
		p.granted, p.denialCause = true, ""
	case talk.Denied, talk.Revoked:
		p.granted, p.denialCause = false, i.Cause
		p.stop()
	}
}

var errPressed = fusion.E(fusion.Conflict, "pressed", "the key is pressed already")

// Press starts to talk in a group: live if that is possible, else into a file that goes later. It doesn't
// wait for the floor; State shows the answer.
func (t *Talk) Press(group fusion.Number, emergency bool) (TalkState, error) {
	if len(t.cfg.Record) == 0 {
		return TalkState{}, fusion.E(fusion.BadRequest, "no_microphone", "no command that records is configured")
	}
	encoder, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: t.cfg.Bitrate, Limit: true})
	if err != nil {
		return TalkState{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), t.cfg.Longest)
	p := &press{group: group, request: sdk.NewID(), ended: make(chan struct{}), stop: cancel}
	if p.ogg, err = ogg.NewWriter(&p.file, 1, nil); err != nil {
		cancel()
		return TalkState{}, err
	}
	t.mu.Lock()
	if t.press != nil {
		t.mu.Unlock()
		cancel()
		return TalkState{}, errPressed
	}
	t.press, p.session = p, t.nodeSession()
	p.live = p.session != nil && t.mediaUp
	roamer := t.roamer
	t.mu.Unlock()
	if p.live {
		go func() { // recording starts before the floor is granted
			talks := []fusion.Talk{fusion.GroupTalk(group)}
			request := sdk.Press{Talks: talks, Request: p.request, Emergency: emergency}
			if _, err := roamer.Press(ctx, request); err != nil && ctx.Err() == nil {
				t.onFloor(talk.Indication{Talk: fusion.GroupTalk(group), Kind: talk.Denied, Cause: fusion.ReasonOf(err)})
			}
		}()
	}
	go t.speak(ctx, p, encoder)
	return t.State(), nil
}

// speak records until the key is released or the press is too long.
func (t *Talk) speak(ctx context.Context, p *press, encoder codec.Encoder) {
	defer close(p.ended)
	err := capture(ctx, t.cfg.Record, func(pcm []int16) error { return t.handleFrame(p, encoder, pcm) })
	if err != nil {
		t.cfg.Log.Warn("the microphone failed", "error", err)
	}
}

// handleFrame sends 20 ms of speech, if the floor was granted, and records them.
func (t *Talk) handleFrame(p *press, encoder codec.Encoder, pcm []int16) error {
	packet, err := encoder.Encode(nil, pcm)
	if err != nil {
		return err
	}
	if err := p.ogg.Packet(packet, opusSamples); err != nil {
		return err
	}
	t.mu.Lock()
	granted, line := p.granted, t.line
	t.mu.Unlock()
	first := p.frames == 0
	p.frames++
	if !p.live {
		p.unsentFrames++
		return nil
	}
	p.awaitingGrant = append(p.awaitingGrant, packet)
	if !granted || line == nil {
		if len(p.awaitingGrant) > maxFramesAwaitingGrant {
			p.awaitingGrant = p.awaitingGrant[1:]
			p.unsentFrames++
		}
		return nil
	}
	// Send the frames that waited for the grant, followed by this one.
	for _, x := range p.awaitingGrant {
		if line.Send(x, opusSamples, first) != nil {
			p.unsentFrames++
		}
	}
	p.awaitingGrant = p.awaitingGrant[:0]
	return nil
}

// Spoken is the result of a press.
type Spoken struct {
	Seconds float64 `json:"seconds"`          // recorded
	Unsent  float64 `json:"unsent"`           // of these, not sent live
	Denied  string  `json:"denied,omitempty"` // why the floor was refused or revoked
	// The message that carries the speech later; nil: it was heard live, or refused.
	Stored *Entry `json:"stored"`
}

// Release ends a press. If the speech wasn't heard live, Release stores it as a file and sends that.
func (t *Talk) Release(ctx context.Context) (out Spoken, err error) {
	t.mu.Lock()
	p := t.press
	alreadyReleased := p != nil && p.released
	if p != nil {
		p.released = true
	}
	t.mu.Unlock()
	if p == nil || alreadyReleased {
		return out, fusion.E(fusion.Conflict, "not_pressed", "the key is not pressed")
	}
	p.stop()
	<-p.ended
	t.mu.Lock()
	t.press = nil
	roamer, denied := t.roamer, p.denialCause
	nodeLost := t.nodeSession() != p.session
	t.mu.Unlock()
	if p.live && roamer != nil {
		limited, cancel := context.WithTimeout(ctx, releaseTimeout)
		if roamer.Release(limited) != nil {
			nodeLost = true // a node that doesn't answer may have received nothing
		}
		cancel()
	}
	p.unsentFrames += len(p.awaitingGrant)
	out = Spoken{Seconds: float64(p.frames) / framesPerSecond, Unsent: float64(p.unsentFrames) / framesPerSecond, Denied: denied}
	tooShort := p.frames < minStoredFrames
	heardLive := p.live && !nodeLost && p.unsentFrames <= maxUnsentFrames
	if denied != "" || tooShort || heardLive {
		return out, nil
	}
	if err := p.ogg.Close(); err != nil {
		return out, err
	}
	seconds := (p.frames + framesPerSecond/2) / framesPerSecond
	// The text says "voice message of N seconds (not delivered live)".
	x, err := t.cfg.Keep(ctx, Draft{To: []fusion.Number{p.group}, Text: fmt.Sprintf("话音留言 %d 秒（未实时送达）", seconds), Precedence: fusion.Priority},
		Enclosed{Name: "话音.ogg", Type: "audio/ogg", Data: p.file.Bytes()})
	out.Stored = &x
	return out, err
}
