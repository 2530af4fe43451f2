package voicemail

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
)

const (
	retryEvery  = 30 * time.Second
	stepTimeout = 15 * time.Second
)

// Deps are what a Box needs.
type Deps struct {
	Dir   string // each voicemail gets a folder in it
	Vault sealed.Vault
	// Store keeps a file for a message.
	Store func(ctx context.Context, name, kind string, r io.Reader) (state.Attachment, error)
	// Write commits a command, or holds it on this node's disk.
	Write func(ctx context.Context, t command.Type, id fusion.ID, payload any) error
	// LogCall adds a line to the call log, unless the call has one.
	LogCall func(state.CallRecord)
	Log     *slog.Logger
}

// Box records voicemail and sends it. Safe for concurrent use.
type Box struct {
	deps Deps

	mu    sync.Mutex
	inUse map[fusion.ID]bool // the calls that are being recorded or sent
}

// piece is a file with a part of a voicemail. Each names the call, so a damaged one costs only its own speech.
type piece struct {
	switchboard.Voicemail
	Speech []voice.Packet // as the line has sent them
}

// NewBox makes a Box.
func NewBox(d Deps) *Box { return &Box{deps: d, inUse: make(map[fusion.ID]bool)} }

// Run sends what a crash or a failure has left on the disk, until ctx ends.
func (b *Box) Run(ctx context.Context) error {
	for {
		found, err := osdir.Read(b.deps.Dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			b.deps.Log.WarnContext(ctx, "voicemail that waits can't be read", "error", err)
		}
		for _, f := range found {
			if call, err := fusion.ParseID(f.Name()); err == nil && b.claim(call) {
				b.sendSaved(ctx, call)
				b.release(call)
			}
		}
		if !jobs.Pause(ctx, retryEvery) {
			return nil
		}
	}
}

// claim reports whether nobody else works on a call's folder.
func (b *Box) claim(call fusion.ID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	free := !b.inUse[call]
	b.inUse[call] = true
	return free
}

func (b *Box) release(call fusion.ID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.inUse, call)
}

func (b *Box) folder(call fusion.ID) string { return filepath.Join(b.deps.Dir, call.String()) }

func (b *Box) savePiece(number int, p piece) error {
	if err := osdir.MkdirAll(b.folder(p.Call), 0o700); err != nil {
		return err
	}
	name := filepath.Join(b.folder(p.Call), fmt.Sprintf("piece-%04d", number))
	return sealed.JSON[piece]{Vault: b.deps.Vault, Name: name}.Save(p)
}

func (b *Box) sendSaved(ctx context.Context, call fusion.ID) {
	names, _ := fs.Glob(os.DirFS(b.folder(call)), "piece-*") // sorted; only a bad pattern fails
	var whole piece
	for _, name := range names {
		p, err := sealed.JSON[piece]{Vault: b.deps.Vault, Name: filepath.Join(b.folder(call), name)}.Load()
		if err != nil {
			b.deps.Log.WarnContext(ctx, "a second of a voicemail can't be read", "call", call.String(), "error", err)
			continue
		}
		whole = piece{p.Voicemail, append(whole.Speech, p.Speech...)}
	}
	if whole.Call != call {
		b.remove(call)
		return
	}
	b.deps.LogCall(whole.Line)
	b.send(ctx, whole)
}

// send deletes the pieces once the message is on a disk. Doing it twice is harmless, since the message's ID is fixed.
func (b *Box) send(ctx context.Context, x piece) {
	speech, err := b.store(ctx, x.Speech)
	if err == nil {
		if err = b.post(ctx, x.Call.Derive("voicemail"), message(x.Voicemail, speech)); isRefusal(err) {
			b.deps.Log.ErrorContext(ctx, "a voicemail is refused for good", "call", x.Call.String(), "error", err)
			err = nil
		}
	} else { // the other site learns of the call now
		err = errors.Join(err, b.post(ctx, x.Call.Derive("voicemail ahead"), announcement(x.Voicemail)))
	}
	if err != nil {
		b.deps.Log.WarnContext(ctx, "a voicemail waits on this node's disk", "call", x.Call.String(), "error", err)
		return
	}
	b.remove(x.Call)
}

func (b *Box) remove(call fusion.ID) {
	if err := os.RemoveAll(b.folder(call)); err != nil {
		b.deps.Log.Warn("the pieces of a voicemail can't be deleted", "call", call.String(), "error", err)
	}
}

// store returns no attachment if nobody has spoken.
func (b *Box) store(ctx context.Context, speech []voice.Packet) ([]state.Attachment, error) {
	file, err := encode(speech)
	if file == nil || err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	stored, err := b.deps.Store(ctx, fileName, fileType, bytes.NewReader(file))
	return []state.Attachment{stored}, err
}

// post gives a message for a number that isn't known here to the dispatchers of that number's site.
func (b *Box) post(ctx context.Context, id fusion.ID, m state.Message) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	to, err := m.To[0], b.deps.Write(ctx, command.MessagePost, id, m)
	if !isRefusal(err) || to == state.DutyRoom(to) {
		return err
	}
	m.To, m.Text = []fusion.Number{state.DutyRoom(to)}, "【请转 "+to.String()+"】"+m.Text
	return b.deps.Write(ctx, command.MessagePost, id.Derive("duty room"), m)
}

// isRefusal tells the record's final answer from a failure after which the message may still be taken.
func isRefusal(err error) bool {
	switch fusion.FaultOf(err) {
	case fusion.BadRequest, fusion.NotAllowed, fusion.NotFound, fusion.Conflict:
		return true
	}
	return false
}
