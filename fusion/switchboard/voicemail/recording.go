package voicemail

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
)

const (
	saveEvery  = time.Second                                        // a crash costs at most this much speech
	maxPackets = int(switchboard.VoicemailTime/voice.FrameTime) * 2 // some telephones send every 10 ms
)

// recording implements switchboard.Recording. It saves the speech beside the voice path, which never waits for a disk.
type recording struct {
	box    *Box
	call   switchboard.Voicemail
	stop   context.CancelFunc
	saving sync.WaitGroup
	pieces int // on the disk
	saved  int // packets in those

	mu     sync.Mutex
	speech []voice.Packet
}

// Record begins a voicemail. If the disk fails, the speech is still sent from memory.
func (b *Box) Record(call switchboard.Voicemail) switchboard.Recording {
	ctx, stop := context.WithCancel(context.Background())
	r := &recording{box: b, call: call, stop: stop}
	b.claim(call.Call)
	err := r.save()
	r.saving.Go(func() {
		for range jobs.EveryAndAtEnd(ctx, saveEvery) {
			if err != nil || len(r.heard()) > r.saved {
				err = r.save()
			}
		}
		if err != nil {
			b.deps.Log.Warn("a crash would lose a voicemail", "call", call.Call.String(), "error", err)
		}
	})
	return r
}

func (r *recording) Push(p *voice.Packet) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.speech) < maxPackets {
		kept := *p
		kept.Payload = bytes.Clone(p.Payload)
		r.speech = append(r.speech, kept)
	}
}

func (r *recording) heard() []voice.Packet {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.speech
}

// save writes the speech since the last piece.
func (r *recording) save() error {
	speech := r.heard()
	r.call.Line.End = state.MillisOf(time.Now())
	if err := r.box.savePiece(r.pieces, piece{r.call, speech[r.saved:]}); err != nil {
		return err
	}
	r.pieces, r.saved = r.pieces+1, len(speech)
	return nil
}

func (r *recording) Send() {
	defer r.box.release(r.call.Call)
	r.stop()
	r.saving.Wait()
	r.box.send(context.Background(), piece{r.call, r.heard()})
}
