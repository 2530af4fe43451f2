package sketch

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os/exec"

	"github.com/guantong-net/guantong/fusion/state"
)

// Files makes the sketches of attachments that the record says are owed.
type Files struct {
	Record state.Record
	Open   func(ctx context.Context, hash string) (io.ReadSeekCloser, error)
	Make   func(ctx context.Context, mediaType string, file []byte) (sketch []byte, cut bool, err error)
	Send   func(context.Context, state.FileSketch) error
	Log    *slog.Logger
}

// SendOwed makes and sends all that are owed now. What fails stays owed.
func (f *Files) SendOwed(ctx context.Context) error {
	owed, err := state.Look(f.Record, (*state.View).OwedSketches)
	for _, x := range owed {
		err = errors.Join(err, f.send(ctx, x.FilePart))
	}
	return err
}

func (f *Files) send(ctx context.Context, p state.FilePart) error {
	a, _ := state.Find(f.Record, (*state.View).Attachment, p)
	r, err := f.Open(ctx, a.Hash)
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }()
	file, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	x := state.FileSketch{FilePart: p}
	x.Data, x.Cut, err = f.Make(ctx, a.Type, file)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, exec.ErrNotFound):
		x = state.FileSketch{FilePart: p, Why: state.SketchNoProgram}
	case err != nil || len(x.Data) == 0 || len(x.Data) > state.MaxSketch:
		x = state.FileSketch{FilePart: p, Why: state.SketchUnreadable}
	}
	if x.Why != "" {
		f.Log.WarnContext(ctx, "an attachment can't go by a thin link", "message", p.Message.String(), "error", err)
	}
	return f.Send(ctx, x)
}
