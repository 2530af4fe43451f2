package queue_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// storedSite keeps its record in the real store, where ended matters leave tombstones that a scan must step over.
type storedSite struct {
	*store.Store
	b        *testing.B
	now      state.Millis
	commands uint64
}

func (s *storedSite) do(t command.Type, payload any) (id fusion.ID) {
	s.commands, s.now = s.commands+1, s.now+1000
	binary.BigEndian.PutUint64(id[:], s.commands)
	cmd := must(command.New(t, id.Derive("random"), uint64(s.now)<<16, int64(s.now), "zhiban", payload))
	if err := s.Update(func(tx *store.Tx) error {
		res, _, err := rulebook.Current.Apply(tx, cmd, s.commands)
		return errors.Join(err, res.Err())
	}); err != nil {
		s.b.Fatal(err)
	}
	return cmd.ID
}

func siteWithMatters(b *testing.B, open, ended int) *storedSite {
	s := &storedSite{b: b, now: state.MillisOf(time.Now()),
		Store: must(store.Open(store.Options{Dir: b.TempDir(), Logger: slog.New(slog.DiscardHandler)}))}
	b.Cleanup(func() { _ = s.Close() })
	s.do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
	s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "guantong", Incarnation: 1})
	person := func(i int) fusion.Number { return fusion.NewNumber(1, uint16(2000+i)) }
	for i := range open {
		s.do(command.UnitSet, state.Unit{Number: person(i), Name: fmt.Sprint("村民", i), Kind: state.PersonUnit})
	}
	for i := range ended {
		s.do(command.AlertClear, state.AlertChange{ID: s.do(command.AlertRaise, state.Alert{Unit: person(i % open)})})
	}
	for i := range open {
		s.do(command.AlertRaise, state.Alert{Unit: person(i), Text: "三人被困"})
	}
	return s
}

// BenchmarkFirstPage compares 2,000 open and 100,000 ended matters with 20 open ones.
func BenchmarkFirstPage(b *testing.B) {
	const pageSize = 20
	cost := func(s *storedSite) float64 {
		s.do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(1, 2000)}) // a desk reads again after a change
		began := time.Now()
		if err := s.View(func(tx *store.Tx) error {
			page, err := queue.ReadPage(rulebook.Current.View(tx), queue.Live{Now: s.now}, "", pageSize)
			if len(page.Items) != pageSize {
				b.Fatalf("%d items", len(page.Items))
			}
			return err
		}); err != nil {
			b.Fatal(err)
		}
		return float64(time.Since(began))
	}
	small, large := siteWithMatters(b, 20, 0), siteWithMatters(b, 2000, 100_000)
	var few, many float64
	for b.Loop() {
		few, many = few+cost(small), many+cost(large)
	}
	b.ReportMetric(few/float64(b.N), "ns/few")
	b.ReportMetric(many/float64(b.N), "ns/many")
	b.ReportMetric(many/few, "ratio")
}
