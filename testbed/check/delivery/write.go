package delivery

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Place returns the API of the server to write to, for instance site.Node.Admin. It is a function because
// the API may change when the server is started again.
type Place = func() *peer.API

const (
	attemptTimeout  = 5 * time.Second
	failoverTimeout = 2 * time.Second // replaces attemptTimeout if another place can be tried
	retryPause      = 50 * time.Millisecond
)

// errInvalidAnswer marks answers that a server must never give.
var errInvalidAnswer = errors.New("ledger: the server is wrong")

// Patiently repeats a request until it is answered, or refused for good.
func Patiently(ctx context.Context, f func(context.Context) error) error {
	for {
		attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := f(attemptCtx)
		cancel()
		if err == nil || ctx.Err() != nil || isPermanent(err) {
			return err
		}
		if err := Pause(ctx, retryPause); err != nil {
			return err
		}
	}
}

// isPermanent reports whether a repetition would fail too. It wouldn't if the server is down, busy or starting.
func isPermanent(err error) bool {
	if r, ok := errors.AsType[*peer.Refusal](err); ok {
		switch r.Status {
		case http.StatusUnauthorized, http.StatusTooManyRequests, http.StatusConflict:
			return false
		}
		return r.Status < 500
	}
	return errors.Is(err, errInvalidAnswer)
}

// Post sends a message once. A node without a leader accepts it only on its own disk, and the answer has no
// sequence number.
func Post(ctx context.Context, a *peer.API, id fusion.ID, m wire.MessageRequest) (got state.Message, err error) {
	err = a.CallAs(ctx, id, http.MethodPost, "/messages", m, &got)
	if err == nil && got.ID != id {
		err = fmt.Errorf("%w: message %s was answered with ID %s", errInvalidAnswer, id, got.ID)
	}
	return got, err
}

// repeat retries f as Patiently does, passes it the number of earlier attempts, and counts the repeats.
func (l *Ledger) repeat(ctx context.Context, f func(ctx context.Context, attempt int) error) error {
	attempt := -1
	return Patiently(ctx, func(attemptCtx context.Context) error {
		attempt++
		if attempt > 0 {
			l.Repeats.Add(1)
		}
		return f(attemptCtx, attempt)
	})
}

// Send writes a message until it is acknowledged, and enters it. With several places, it tries one after the
// other, and a refusal isn't final. A message without a text gets one of its own.
func (l *Ledger) Send(ctx context.Context, m wire.MessageRequest, places ...Place) (got state.Message, err error) {
	id := sdk.NewID()
	if m.Text == "" {
		m.Text = "演练 drill " + id.String()
	}
	err = l.repeat(ctx, func(attemptCtx context.Context, attempt int) error {
		if len(places) == 1 {
			got, err = Post(attemptCtx, places[0](), id, m)
			return err
		}
		attemptCtx, cancel := context.WithTimeout(attemptCtx, failoverTimeout)
		defer cancel()
		if got, err = Post(attemptCtx, places[attempt%len(places)](), id, m); err != nil {
			// Hide the error's type from isPermanent: the next place may accept what this one refuses.
			return errors.New(err.Error())
		}
		return nil
	})
	if err != nil {
		return got, fmt.Errorf("a message: %w", err)
	}
	return got, l.Acknowledged(Entry{Message, id.String(), m.Text, m.To[0]})
}

// SendFile stores a file, writes a message with it, and enters both.
func (l *Ledger) SendFile(ctx context.Context, m wire.MessageRequest, name string, content []byte, at Place) (state.Message, error) {
	var file *state.Attachment
	err := l.repeat(ctx, func(attemptCtx context.Context, _ int) (err error) {
		file, err = Upload(attemptCtx, at(), name, "application/octet-stream", content)
		return err
	})
	if err != nil {
		return state.Message{}, fmt.Errorf("a file: %w", err)
	}
	if err := l.Acknowledged(Entry{File, file.Hash, file.Hash, m.To[0]}); err != nil {
		return state.Message{}, err
	}
	m.Attachments = []state.Attachment{*file}
	return l.Send(ctx, m, at)
}

// Upload stores a file in two pieces. It continues at the offset that the server reports.
func Upload(ctx context.Context, a *peer.API, name, mediaType string, content []byte) (*state.Attachment, error) {
	var u wire.Upload
	request := map[string]any{"name": name, "type": mediaType, "size": len(content), "hash": hash(content)}
	if err := a.Call(ctx, http.MethodPost, "/uploads", request, &u); err != nil {
		return nil, err
	}
	for !u.Done {
		before := u.Offset
		if before < 0 || before >= int64(len(content)) {
			return nil, fmt.Errorf("%w: upload at %d of %d is not done", errInvalidAnswer, before, len(content))
		}
		end := min(int64(len(content)), before+int64(len(content)+1)/2)
		header := http.Header{"Upload-Offset": {fmt.Sprint(before)}, "Content-Type": {"application/octet-stream"}}
		raw, err := a.Raw(ctx, http.MethodPatch, "/api/v1/uploads/"+u.ID.String(), header, bytes.NewReader(content[before:end]))
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(raw, &u); err != nil {
			return nil, fmt.Errorf("ledger: upload: %w", err)
		}
		if !u.Done && u.Offset <= before {
			return nil, fmt.Errorf("%w: upload does not move from %d", errInvalidAnswer, before)
		}
	}
	if u.File == nil {
		return nil, fmt.Errorf("%w: upload is done and names no file", errInvalidAnswer)
	}
	return u.File, nil
}

func hash(content []byte) string {
	sum := sha256.Sum256(content)
	return "sha256:" + hex.EncodeToString(sum[:])
}

// Noise returns the content of a file that can't be compressed.
func Noise(r *rand.Rand, octets int) []byte {
	content := make([]byte, octets)
	for k := range content {
		content[k] = byte(r.Uint32())
	}
	return content
}

// Filler returns a text of at least this many octets. The tag must be different for each message.
func Filler(tag string, octets int) string {
	const sentence = "上游水位持续上涨，请立即组织下游群众沿三号公路向高处转移，并清点人数上报。"
	return tag + " " + strings.Repeat(sentence, 1+octets/len(sentence))
}

// Pause waits, or returns early when ctx ends.
func Pause(ctx context.Context, d time.Duration) error {
	if !jobs.Pause(ctx, d) {
		return ctx.Err()
	}
	return nil
}
