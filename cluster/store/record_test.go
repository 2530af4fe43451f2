package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// twins applies the same commands to a store with all its caches, and to a map without any.
type twins struct {
	*testing.T
	rand   *rand.Rand
	cached *store.Store
	plain  *kv.Memory
	count  int
	done   map[command.Type]int // commands that weren't refused
}

var (
	twinUnits  = []fusion.Number{10001, 10002, 10003}
	twinGroups = []fusion.Number{10100, 10101}
)

func (w *twins) command(typ command.Type, payload any) command.Command {
	w.count++
	at := int64(1_800_000_000_000 + w.count)
	cmd, err := command.New(typ, fusion.ID{1, byte(w.count), byte(w.count >> 8)}, uint64(at)<<16, at, "admin", payload)
	if err != nil {
		w.Fatal(err)
	}
	return cmd
}

func (w *twins) anyCommand() command.Command {
	v := rulebook.Current.View(w.plain)
	unit, group := twinUnits[w.rand.IntN(len(twinUnits))], twinGroups[w.rand.IntN(len(twinGroups))]
	name, sometimes := fmt.Sprint("名", w.rand.IntN(3)), w.rand.IntN(3) == 0
	switch w.rand.IntN(7) {
	case 0:
		old, _ := v.Group(group)
		return w.command(command.GroupSet, state.Group{Number: group, Name: name, Kind: state.TalkGroup, Revision: old.Revision})
	case 1:
		old, _ := v.Unit(unit)
		return w.command(command.UnitSet,
			state.Unit{Number: unit, Name: name, Kind: state.PersonUnit, Revoked: sometimes, Revision: old.Revision})
	case 2:
		old, _ := v.User("u" + unit.String())
		roles := []fusion.Role{fusion.Dispatcher, fusion.Commander}[:1+w.rand.IntN(2)]
		return w.command(command.UserSet, state.UserChange{Secret: &state.UserSecret{Password: "$argon2id$v=19$x"},
			User: state.User{Name: "u" + unit.String(), Unit: unit, Roles: roles, Disabled: sometimes, Revision: old.Revision}})
	case 3:
		return w.command(command.MemberSet, state.Member{Group: group, Unit: unit, Talk: sometimes})
	case 4:
		return w.command(command.MemberDelete, state.Member{Group: group, Unit: unit})
	}
	return w.command(command.MessagePost,
		state.Message{From: unit, To: []fusion.Number{group}, Text: name, Precedence: fusion.Routine})
}

// apply runs commands in one transaction, which fails at its end if asked to.
func (w *twins) apply(fails bool, commands ...command.Command) {
	plain, failure := w.plain.Clone(), errors.New("the disk is full")
	err := w.cached.Update(func(tx *store.Tx) error {
		for _, cmd := range commands {
			got, gotEvents, err1 := rulebook.Current.Apply(tx, cmd, 0)
			want, wantEvents, err2 := rulebook.Current.Apply(plain, cmd, 0)
			if err := errors.Join(err1, err2); err != nil || got != want || !reflect.DeepEqual(gotEvents, wantEvents) {
				w.Fatalf("command %d: %+v %+v, want %+v %+v (%v)", cmd.Type, got, gotEvents, want, wantEvents, err)
			}
			if got.Err() == nil {
				w.done[cmd.Type]++
			}
			w.compare(tx, plain)
		}
		if fails {
			return failure
		}
		return nil
	})
	if err == nil {
		w.plain = plain
	} else if !errors.Is(err, failure) {
		w.Fatal(err)
	}
}

// answers asks what rights depend on. It then spoils what it was given, as a careless caller would.
func answers(r kv.Reader) string {
	v, all := rulebook.Current.View(r), ""
	add := func(x any, err error) { all += fmt.Sprintf("%+v %v\n", x, err) }
	add(v.Groups())
	for _, group := range twinGroups {
		add(v.Members(group))
	}
	for _, unit := range twinUnits {
		add(v.Unit(unit))
		add(v.MembershipsOf(unit))
		user, err := v.User("u" + unit.String())
		add(user, err)
		clear(user.Roles)
	}
	return all
}

func (w *twins) compare(cached, plain kv.Reader) {
	if got, want := answers(cached), answers(plain); got != want {
		w.Fatalf("with caches:\n%s\nwithout:\n%s", got, want)
	}
}

func (w *twins) compareWhole(tx *store.Tx, plain *kv.Memory) {
	w.compare(tx, plain)
	got, err1 := state.Hash(tx)
	want, err2 := state.Hash(plain)
	if !reflect.DeepEqual(got, want) || errors.Join(err1, err2) != nil {
		w.Fatalf("the states differ: %v, %v", err1, err2)
	}
}

// step commits or fails a batch, while an older reader goes on.
func (w *twins) step() error {
	return w.cached.View(func(older *store.Tx) error {
		before := w.plain
		w.apply(w.rand.IntN(4) == 0, []command.Command{w.anyCommand(), w.anyCommand(), w.anyCommand()}[w.rand.IntN(3):]...)
		w.compareWhole(older, before)
		return w.cached.View(func(tx *store.Tx) error { w.compareWhole(tx, w.plain); return nil })
	})
}

func TestTheRecordAnswersTheSameWithAndWithoutItsCaches(t *testing.T) {
	for seed := range uint64(3) {
		w := &twins{T: t, rand: rand.New(rand.NewPCG(seed, 1)), cached: open(t, store.Options{}), plain: kv.NewMemory(),
			done: make(map[command.Type]int)}
		w.apply(false, w.command(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion}),
			w.command(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "r", Incarnation: 1}))
		var snapshot bytes.Buffer
		var atSnapshot *kv.Memory
		for round := range 120 {
			err := w.step()
			switch round {
			case 40:
				reading := w.cached.Snapshot()
				atSnapshot, err = w.plain, errors.Join(err, reading.Save(&snapshot))
				reading.Close()
			case 80:
				w.plain, err = atSnapshot, errors.Join(err, w.cached.Load(&snapshot))
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if len(w.done) != 8 {
			t.Errorf("seed %d: some kinds of command were always refused: %v", seed, w.done)
		}
	}
}
