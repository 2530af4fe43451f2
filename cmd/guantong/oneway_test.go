package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/courier"
)

func TestTwoSitesThatOnlyOneWayDirectoriesJoin(t *testing.T) {
	t.Parallel()
	there, back := t.TempDir(), t.TempDir()
	a := newRealSite(t)
	first := a.foundWith(fmt.Sprintf("gap:\n  out: %s\n  in: %s\n  sites: [7]\n  gather: 0s\n", there, back))
	b := foundSite(a, "7", fmt.Sprintf("gap:\n  out: %s\n  in: %s\n  sites: [1]\n  gather: 0s\n  keep: true\n", back, there))
	other := b.nodes[0]
	foreign := filepath.Join(there, "holiday.gtc")
	if err := os.WriteFile(foreign, []byte(strings.Repeat("not one of ours ", 100)), 0o600); err != nil {
		t.Fatal(err)
	}
	cards := [2]string{a.command(first, "site", "card"), b.command(other, "site", "card")}
	a.command(first, "site", "admit", cards[1], "wait")
	a.command(first, "site", "share", "10001", "7")
	id := newID()
	if err := first.post(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	carriage := func() (x wire.CarriageInfo) {
		var list struct {
			Items []wire.CarriageInfo `json:"items"`
		}
		if err := first.session.Load().Call(t.Context(), http.MethodGet, "/messages/"+id.String()+"/carriage", nil, &list); err == nil && len(list.Items) == 1 {
			x = list.Items[0]
		}
		return x
	}
	// The other site doesn't know this one yet. It sets the files aside, and no receipt comes back.
	a.until(20*time.Second, "the message to be written", func() bool {
		x := carriage()
		return x.State == state.Waiting && len(x.Hops) == 1 && x.Hops[0].Bearer == courier.GapBearer && strings.Contains(x.Explained, "nobody there says")
	})
	a.until(20*time.Second, "the site to be reached one way", func() bool { return a.reached(first, 7, "one_way") })
	b.until(20*time.Second, "what is not for it to be set aside", func() bool {
		set, err := os.ReadDir(filepath.Join(there, "refused"))
		return err == nil && len(set) >= 2
	})
	// Once this site is enrolled there, files that are put back are imported, and receipts come by the other
	// directory.
	b.command(other, "site", "admit", cards[0], "wait")
	set, err := os.ReadDir(filepath.Join(there, "refused"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range set {
		if strings.HasPrefix(f.Name(), "gt-") {
			if err := os.Rename(filepath.Join(there, "refused", f.Name()), filepath.Join(there, f.Name())); err != nil {
				t.Fatal(err)
			}
		}
	}
	a.until(30*time.Second, "the receipt", func() bool { return carriage().State == state.Arrived })
	if left, err := filepath.Glob(filepath.Join(back, "*.gtc")); err != nil || len(left) > 1 {
		t.Errorf("what was taken is left: %v, %v", left, err)
	}
	if kept, err := os.ReadDir(filepath.Join(there, "taken")); err != nil || len(kept) == 0 {
		t.Errorf("what was taken is not kept: %v", err)
	}
}
