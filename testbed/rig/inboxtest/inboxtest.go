package inboxtest

import (
	"context"
	"crypto/rand"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Record is a record that always has a quorum. memstate.Record implements it.
type Record interface {
	state.Record
	ProposeOrHold(context.Context, command.Command) (res state.Result, held bool, err error)
}

// New makes inboxes that can't be followed.
func New(r Record) *inbox.Service {
	newID := func() fusion.ID { return fusion.ID{}.Derive(rand.Text()) }
	services := dispatch.New(dispatch.Deps{Record: withoutEvents{r}, NewID: newID, Now: time.Now,
		Sound: func(state.Alert) {},
		Stamp: func() (uint64, int64) { return uint64(time.Now().UnixMilli()) << 16, time.Now().UnixMilli() }})
	return inbox.New(inbox.Deps{Dispatch: services, NewID: newID, Now: time.Now})
}

type withoutEvents struct{ Record }

func (r withoutEvents) Propose(ctx context.Context, c command.Command) (state.Result, error) {
	res, _, err := r.ProposeOrHold(ctx, c)
	return res, err
}

func (withoutEvents) Next(ctx context.Context, _ uint64) ([]state.Event, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// Memory is an inbox.Memory without a file.
type Memory struct{ stored map[string]int64 }

// Load implements inbox.Memory.
func (m *Memory) Load() (map[string]int64, error) { return m.stored, nil }

// Save implements inbox.Memory.
func (m *Memory) Save(stored map[string]int64) error {
	m.stored = stored
	return nil
}

// Spool opens the spool in a directory. The texts of a gateway that nobody serves stay in it.
func Spool(dir string) *inbox.Spool {
	file := sealed.JSON[[]inbox.Spooled]{Name: filepath.Join(dir, "spool.json")}
	return inbox.OpenSpool(file, nil, slog.New(slog.DiscardHandler))
}
