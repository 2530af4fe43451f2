package crowd

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	slots       = 4
	talkKey     = 8 // its bit in heartbeat.speech, above those of all slots
	connectTime = 6 * time.Second
	pressTime   = 3 * time.Second
	// FrameMS is the usual length of speech packets.
	FrameMS = 20
)

// keepMedia offers a connection for speech, and another whenever that fails, as in voice/store.ts.
func (l *link) keepMedia() {
	p := l.phone
	for failures := -1; l.ctx.Err() == nil; failures++ {
		conn, answered, err := l.dialMedia(p.grown(connectTime, failures))
		if err != nil {
			p.site.setback(l.ctx, "media", err)
			if !answered {
				jobs.Pause(l.ctx, p.grown(2*time.Second, failures))
			}
			continue
		}
		l.media.Store(conn)
		select {
		case <-l.mediaLost:
			p.site.setback(l.ctx, "media", errors.New("lost"))
		case <-l.ctx.Done():
		}
		l.media.Store(nil)
		_ = conn.Close() // it is of no use any more
		failures = -1
		jobs.Pause(l.ctx, p.grown(300*time.Millisecond, failures))
	}
}

// dialMedia connects within a limit that begins with the server's answer.
func (l *link) dialMedia(limit time.Duration) (conn *media.Conn, answered bool, err error) {
	p := l.phone
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	config := media.Config{Slots: slots, Certificate: p.site.certificate, Receive: p.hear}
	conn, err = media.Dial(ctx, config, func(_ context.Context, sdp string) (string, error) {
		offer := fields{"t": "offer", "sdp": sdp}
		if !p.isConsole() && p.site.PacketMS != FrameMS {
			offer["ptime"] = p.site.PacketMS
		}
		answer, err := l.ask(offer, answerTime)
		if err != nil {
			return "", err
		}
		answered = true
		time.AfterFunc(limit, cancel)
		return answer.SDP, nil
	})
	return conn, answered, err
}

func (p *Phone) hear(packet media.Packet) {
	if length, err := codec.OpusDuration(packet.Payload); err == nil {
		p.Packets.Add(1)
		p.HeardMS.Add(length.Milliseconds())
	}
}

// joinGroups joins all groups at once, and repeats a failed join after reloading the list of groups.
func (l *link) joinGroups() bool {
	p := l.phone
	var joins sync.WaitGroup
	var joined atomic.Int64
	for _, group := range p.person.Groups {
		joins.Go(func() {
			for range 2 {
				_, err := l.ask(fields{"t": "join", "talk": group.String()}, answerTime)
				if err == nil {
					joined.Add(1)
					return
				}
				p.site.setback(l.ctx, "join", err)
				p.loadPages(l.ctx, 2*time.Second, "/groups")
			}
		})
	}
	joins.Wait()
	return int(joined.Load()) == len(p.person.Groups)
}

// Talk presses the key, sends the Opus frames, and returns the time from the press to the grant.
func (p *Phone) Talk(group fusion.Number, frames [][]byte) (access time.Duration, err error) {
	l := p.link.Load()
	if l == nil || !l.mediaUp.Load() {
		return 0, errors.New("not connected")
	}
	talks, id, verdict := []string{group.String()}, sdk.NewID().String(), make(chan *frame, 1)
	l.locked(func() { l.press, l.verdict = id, verdict })
	pressed := time.Now()
	l.noteSpeech(talkKey, true)
	defer l.noteSpeech(talkKey, false)
	l.tell(fields{"t": "press", "talks": talks, "request": id})
	defer l.tell(fields{"t": "release", "talks": talks})
	select {
	case f := <-verdict:
		if f.Kind != "granted" {
			return 0, errors.New("denied: " + f.Cause)
		}
	case <-time.After(pressTime):
		return 0, errNoAnswer
	}
	access = time.Since(pressed)
	return access, l.speak(frames)
}

func (l *link) speak(frames [][]byte) error {
	due := time.Now()
	for i, payload := range frames {
		conn := l.media.Load()
		if conn == nil {
			return errors.New("the connection was lost during speech")
		}
		length, err := codec.OpusDuration(payload)
		if err == nil {
			err = conn.Send(payload, codec.Opus.Ticks(length), i == 0)
		}
		if err != nil {
			return err
		}
		due = due.Add(length)
		jobs.Pause(l.ctx, time.Until(due))
	}
	return nil
}
