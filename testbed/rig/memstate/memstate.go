package memstate

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Record has the methods of cluster.Node with which a server reads and writes.
type Record struct {
	mu      sync.Mutex
	machine *apply.Machine
	mem     *kv.Memory
	index   uint64
}

// Memory returns the store of a new site, for a test that applies commands itself.
func Memory() *kv.Memory { return MemoryAt(state.ClusterVersion) }

// MemoryAt is Memory at a cluster version. Only tests of an upgrade need state.PreviousVersion.
func MemoryAt(version uint32) *kv.Memory {
	mem := kv.NewMemory()
	raise, err1 := command.New(command.VersionRaise, fusion.ID{}.Derive("version"), 1, 1, "system", state.VersionChange{Version: version})
	res, _, err2 := rulebook.Current.Apply(mem, raise, 0)
	if err := errors.Join(err1, err2, res.Err()); err != nil {
		panic(err)
	}
	return mem
}

// New makes the record of site 1.
func New() (*Record, error) {
	r := &Record{machine: rulebook.Current, mem: Memory()}
	return r, r.Do(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "guantong", Incarnation: 1})
}

// Do applies commands of one type.
func (r *Record) Do(t command.Type, payloads ...any) error {
	for _, x := range payloads {
		if err := r.Write(context.Background(), t, fusion.ID{}, x); err != nil {
			return err
		}
	}
	return nil
}

// View runs a query.
func (r *Record) View(f func(*state.View) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return f(rulebook.Current.View(r.mem))
}

// Command builds a command with the current time. If id is zero, it makes a new one.
func (r *Record) Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if id.IsZero() {
		binary.BigEndian.PutUint64(id[:], r.index+1)
	}
	now := time.Now().UnixMilli()
	hybridClock := uint64(now)<<16 + r.index // ms in the upper bits, a counter below
	return command.New(t, id, hybridClock, now, by, payload)
}

// ProposeOrHold applies a command at once, so held is always false.
func (r *Record) ProposeOrHold(_ context.Context, cmd command.Command) (res state.Result, held bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.index++
	res, _, err = r.machine.Apply(r.mem, apply.WithVerdicts(cmd), r.index)
	return res, false, err
}

// Write applies a command of the server itself.
func (r *Record) Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	cmd, err := r.Command(t, id, "system", payload)
	if err != nil {
		return err
	}
	res, _, err := r.ProposeOrHold(ctx, cmd)
	if err != nil {
		return err
	}
	return res.Err()
}

// WriteOrHold is the same as Write.
func (r *Record) WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	return r.Write(ctx, t, id, payload)
}

// Follow calls begin and waits until ctx ends. It reports no events.
func (r *Record) Follow(ctx context.Context, begin func() error, _ func(state.Event)) error {
	if err := begin(); err != nil {
		return err
	}
	<-ctx.Done()
	return ctx.Err()
}
