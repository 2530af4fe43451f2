package voicemail_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/voicemail"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

var call = switchboard.Voicemail{Call: fusion.ID{7}, From: 80201, To: 70001, Line: state.CallRecord{ID: fusion.ID{7}}}

// node has a Box, and notes what that gives to the record.
type node struct {
	*voicemail.Box
	dir string

	mu       sync.Mutex
	storeErr error
	unknown  fusion.Number
	speech   []byte
	messages map[fusion.ID]state.Message
	lines    []state.CallRecord
}

func newNode(t *testing.T) *node {
	n := &node{dir: filepath.Join(t.TempDir(), "voicemail"), messages: make(map[fusion.ID]state.Message)}
	n.Box = voicemail.NewBox(voicemail.Deps{Dir: n.dir, Store: n.store, Write: n.write,
		LogCall: func(r state.CallRecord) { n.lines = append(n.lines, r) }, Log: slog.New(slog.DiscardHandler)})
	return n
}

func (n *node) store(_ context.Context, name, _ string, r io.Reader) (_ state.Attachment, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.speech, err = io.ReadAll(r)
	return state.Attachment{Name: name}, errors.Join(err, n.storeErr)
}

func (n *node) write(_ context.Context, _ command.Type, id fusion.ID, payload any) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	m := payload.(state.Message)
	if m.To[0] == n.unknown {
		return fusion.E(fusion.NotFound, "recipient_unknown", "no such number")
	}
	n.messages[id] = m
	return nil
}

func (n *node) runFor(t *testing.T, d time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	if err := n.Run(ctx); err != nil {
		t.Error(err)
	}
}

// want checks the number of messages and of their attachments, and that nothing is left on the disk.
func (n *node) want(t *testing.T, messages, attachments int) {
	t.Helper()
	for _, m := range n.messages {
		attachments -= len(m.Attachments)
	}
	if left, _ := os.ReadDir(n.dir); len(n.messages) != messages || attachments != 0 || len(left) != 0 {
		t.Errorf("messages: %+v; on the disk: %v", n.messages, left)
	}
}

// speak takes its time, which is virtual.
func speak(t *testing.T, r switchboard.Recording, d time.Duration) {
	encoder, err := codec.NewEncoder(codec.Params{ID: codec.PCMA})
	if err != nil {
		t.Fatal(err)
	}
	frame := make([]int16, codec.FrameSamples)
	for i := range frame {
		frame[i] = int16(8000 * math.Sin(float64(i)/4))
	}
	for range d / voice.FrameTime {
		payload, _ := encoder.Encode(nil, frame)
		r.Push(&voice.Packet{Codec: codec.PCMA, Payload: payload})
		time.Sleep(voice.FrameTime)
	}
	synctest.Wait()
}

// crashAfter returns a node that starts with the disk that another one had in mid-message. That one then finishes.
func crashAfter(t *testing.T, d time.Duration) (restarted, unharmed *node) {
	restarted, unharmed = newNode(t), newNode(t)
	r := unharmed.Record(call)
	speak(t, r, d)
	if err := os.CopyFS(restarted.dir, os.DirFS(unharmed.dir)); err != nil {
		t.Fatal(err)
	}
	r.Send()
	return restarted, unharmed
}

func TestACrashInMidMessageKeepsTheSpeechTheMessageAndTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		began := state.MillisOf(time.Now())
		n, unharmed := crashAfter(t, 8*time.Second)
		n.runFor(t, time.Minute)
		n.want(t, 1, 1)
		unharmed.want(t, 1, 1)
		if !bytes.Equal(n.speech, unharmed.speech) || fmt.Sprint(n.messages) != fmt.Sprint(unharmed.messages) {
			t.Errorf("%d octets of %d; %v", len(n.speech), len(unharmed.speech), n.messages)
		}
		if len(n.lines) != 1 || n.lines[0].ID != call.Call || n.lines[0].End-began != 8000 {
			t.Errorf("the call log has %+v", n.lines)
		}
	})
}

func TestACrashBeforeTheFirstWordStillTellsOfTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n, _ := crashAfter(t, 0)
		n.runFor(t, time.Minute)
		if n.want(t, 1, 0); len(n.lines) != 1 {
			t.Errorf("the call log has %+v", n.lines)
		}
	})
}

func TestADamagedPieceCostsOnlyItsOwnSpeech(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n, unharmed := crashAfter(t, 4*time.Second)
		if err := os.Truncate(filepath.Join(n.dir, call.Call.String(), "piece-0002"), 9); err != nil {
			t.Fatal(err)
		}
		n.runFor(t, time.Minute)
		if n.want(t, 1, 1); len(n.speech) < len(unharmed.speech)*2/3 {
			t.Errorf("%d octets of %d", len(n.speech), len(unharmed.speech))
		}
	})
}

func TestSpeechThatCannotBeStoredYetFollowsItsText(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode(t)
		n.storeErr = fusion.E(fusion.CutOff, "no_quorum", "no quorum")
		r := n.Record(call)
		speak(t, r, time.Second)
		r.Send()
		if n.runFor(t, 45*time.Second); len(n.messages) != 1 {
			t.Errorf("before the speech: %+v", n.messages)
		}
		n.storeErr = nil
		n.runFor(t, time.Second)
		n.want(t, 2, 1)
	})
}

func TestACallerWhoStillSpeaksIsNotSentEarly(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode(t)
		r := n.Record(call)
		if n.runFor(t, 20*time.Second); len(n.messages)+len(n.lines) != 0 {
			t.Errorf("%+v, %+v", n.messages, n.lines)
		}
		r.Send()
		n.want(t, 1, 0)
	})
}

func TestVoicemailForAnUnknownNumberGoesToItsDutyRoom(t *testing.T) {
	n := newNode(t)
	n.unknown = call.To
	n.Record(call).Send()
	n.want(t, 1, 0)
	for _, m := range n.messages {
		if m.To[0] != state.DutyRoom(call.To) || !strings.Contains(m.Text, call.To.String()) {
			t.Errorf("%+v", m)
		}
	}
}
