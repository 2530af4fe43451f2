package audit_test

import (
	"errors"
	"iter"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/audit"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const startMillis = 1_800_000_000_000

// chain applies n audit entries. It returns the store and the entries.
func chain(t testing.TB, n int) (*kv.Memory, []state.Audit) {
	t.Helper()
	mem, m := kv.NewMemory(), rulebook.Current
	commit(t, m, mem, command.VersionRaise, 0, startMillis, state.VersionChange{Version: state.ClusterVersion})
	for i := 1; i < n; i++ { // the raise has the first entry
		commit(t, m, mem, command.AuditAdd, byte(i), startMillis+int64(i), state.Audit{Action: "login", Target: "zhang", Result: "ok"})
	}
	return mem, entries(t, mem)
}

func commit(t testing.TB, m *apply.Machine, tx kv.Tx, typ command.Type, id byte, at int64, payload any) {
	t.Helper()
	const hlcCounterBits = 16
	cmd, err := command.New(typ, fusion.ID{byte(typ), id}, uint64(at)<<hlcCounterBits, at, "zhang", payload)
	if err != nil {
		t.Fatal(err)
	}
	res, _, err := m.Apply(tx, cmd, 1)
	if err == nil {
		err = res.Err()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func entries(t testing.TB, r kv.Reader) []state.Audit {
	t.Helper()
	all, err := rulebook.Current.View(r).Audit(0, state.MaxLimit)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func iterate(all []state.Audit) iter.Seq2[state.Audit, error] {
	return func(yield func(state.Audit, error) bool) {
		for _, a := range all {
			if !yield(a, nil) {
				return
			}
		}
	}
}

func TestAWholeChainVerifies(t *testing.T) {
	_, all := chain(t, 20)
	head, err := audit.Verify(iterate(all))
	if err != nil || head.Seq != 20 {
		t.Fatalf("head %d, %v", head.Seq, err)
	}
}

func TestAnEmptyChainVerifies(t *testing.T) {
	if _, err := audit.Verify(iterate(nil)); err != nil {
		t.Fatal(err)
	}
}

func TestEveryTamperingIsNamedAtItsEntry(t *testing.T) {
	_, all := chain(t, 20)
	rapid.Check(t, func(rt *rapid.T) {
		forged := append([]state.Audit(nil), all...)
		i := rapid.IntRange(0, len(forged)-1).Draw(rt, "entry")
		switch rapid.SampledFrom([]string{"by", "at", "action", "target", "result", "from", "detail", "hash", "prev", "alg", "remove", "swap"}).Draw(rt, "what") {
		case "by":
			forged[i].By += "x"
		case "at":
			forged[i].At++
		case "action":
			forged[i].Action = "logout"
		case "target":
			forged[i].Target = "li"
		case "result":
			forged[i].Result = "refused"
		case "from":
			forged[i].From = "10.0.0.1"
		case "detail":
			forged[i].Detail = "x"
		case "hash":
			forged[i].Hash = append([]byte{^forged[i].Hash[0]}, forged[i].Hash[1:]...)
		case "prev":
			forged[i].Prev = append([]byte{1}, forged[i].Prev...)
		case "alg":
			forged[i].Alg = "none"
		case "remove":
			if i == len(forged)-1 {
				rt.Skip("cut at its end: shown by a checkpoint")
			}
			forged = append(forged[:i], forged[i+1:]...)
		case "swap":
			if i == len(forged)-1 {
				rt.Skip("nothing behind it")
			}
			forged[i], forged[i+1] = forged[i+1], forged[i]
		}
		if _, err := audit.Verify(iterate(forged)); !errors.Is(err, audit.ErrBroken) {
			rt.Fatalf("got %v", err)
		}
	})
}

func TestACutEndIsShownByACheckpoint(t *testing.T) {
	_, all := chain(t, 20)
	checkpoint := audit.Head{Seq: 20, Hash: all[19].Hash}
	if _, err := audit.VerifyTo(iterate(all), checkpoint); err != nil {
		t.Fatal(err)
	}
	_, err := audit.VerifyTo(iterate(all[:19]), checkpoint)
	if !errors.Is(err, audit.ErrBroken) || !strings.Contains(err.Error(), "entry 20") {
		t.Fatalf("got %v", err)
	}
}

func TestARewrittenChainIsShownByACheckpoint(t *testing.T) {
	_, all := chain(t, 20)
	_, other := chain(t, 21)
	if _, err := audit.VerifyTo(iterate(other[1:]), audit.Head{Seq: 20, Hash: all[19].Hash}); !errors.Is(err, audit.ErrBroken) {
		t.Fatalf("got %v", err)
	}
}

func TestWhatRetentionTookIsVouchedFor(t *testing.T) {
	mem, _ := chain(t, 20)
	commit(t, rulebook.Current, mem, command.Expire, 1, startMillis+100, state.ExpireChange{Now: startMillis + 100, Audit: startMillis + 10})
	rest := entries(t, mem)
	if rest[0].Seq != 11 {
		t.Fatalf("the first one kept is %d", rest[0].Seq)
	}
	if _, err := audit.Verify(iterate(rest)); err != nil {
		t.Fatal(err)
	}
	if _, err := audit.Verify(iterate(rest[1:])); !errors.Is(err, audit.ErrBroken) {
		t.Fatalf("without entry 11, which retention has kept: got %v, want ErrBroken", err)
	}
}

func TestAStolenStartIsNoticed(t *testing.T) {
	_, all := chain(t, 20)
	if _, err := audit.Verify(iterate(all[5:])); !errors.Is(err, audit.ErrBroken) {
		t.Fatalf("got %v", err)
	}
}
