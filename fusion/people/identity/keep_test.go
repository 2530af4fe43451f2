package identity_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestACrowdDelaysNeitherALogOutNorADispatchersLogIn(t *testing.T) {
	file := sealed.JSON[[]identity.Saved]{Name: filepath.Join(t.TempDir(), "sessions")}
	bubble.Test(t, func(t *testing.T) {
		cfg, log := identity.SessionConfig{Now: time.Now, Rand: rand.Reader}, slog.New(slog.DiscardHandler)
		sessions := identity.NewSessions(cfg)
		ctx, stop := context.WithCancel(t.Context())
		var keeper sync.WaitGroup
		keeper.Go(func() { _ = sessions.Keep(ctx, file, log) })
		defer keeper.Wait()
		defer stop()
		survivesCrash := func(token string) bool {
			time.Sleep(time.Second) // virtual time
			synctest.Wait()
			restarted := identity.NewSessions(cfg)
			restarted.Restore(file, log)
			_, found := restarted.Peek(token)
			return found
		}
		synctest.Wait()
		var token string
		for i := range 4000 {
			token, _, _ = sessions.OpenPhone(fmt.Sprint("phone.", i), 1, fusion.ID{1})
		}
		if !survivesCrash(token) {
			t.Fatal("the crowd wasn't saved")
		}
		token, desk, _ := sessions.Open("zhiban", 1)
		if !survivesCrash(token) {
			t.Error("a crash logs the dispatcher out")
		}
		if sessions.End(desk, "logged_out"); survivesCrash(token) {
			t.Error("a crash undoes a log-out")
		}
	})
}
