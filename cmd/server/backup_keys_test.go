package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestABackupKeyIsAwaitedUntilTheOthersHaveAnswered(t *testing.T) {
	const late, bound = 3 * time.Second, controlapi.BackupKeyWait
	const key, none = `{"set":{"key":"AQID"}}`, `{"set":{"key":null}}`
	for name, c := range map[string]struct {
		members, silent []string
		says            string // node-2, after a while
		waits           time.Duration
		saved           bool
		err             error
	}{
		"a late key":     {members: []string{"node-2", "node-3"}, says: key, waits: late, saved: true},
		"nobody has one": {members: []string{"node-2"}, says: none, waits: late},
		"one is down": {members: []string{"node-2", "node-3"}, says: none, waits: bound,
			silent: []string{"node-3"}},
		"release 0.4":        {members: []string{"node-2"}, says: "{}", waits: bound, silent: []string{"node-2"}},
		"joining, reached":   {says: key, waits: late, saved: true},
		"joining, unreached": {says: "{}", waits: bound, err: errStillJoining},
	} {
		bubble.Test(t, func(t *testing.T) {
			d := datadir.New(config.Config{Data: t.TempDir()}, nil)
			file := d.KeyFile(datadir.BackupKeyFile)
			noError(t, os.Mkdir(filepath.Dir(file), 0o700))
			keys, began := newBackupKeys(d, gossip.Alone), time.Now()
			keys.others.Up("node-2")
			time.AfterFunc(late, func() { keys.others.Hear("node-2", []byte(c.says)) })
			ctx, cancel := context.WithTimeout(t.Context(), bound)
			defer cancel()
			silent, err := keys.await(ctx, func() ([]string, bool) { return slices.Clone(c.members), c.members != nil })
			_, missing := os.Stat(file)
			waited := time.Since(began).Truncate(time.Second)
			if waited != c.waits || !slices.Equal(silent, c.silent) || !errors.Is(err, c.err) ||
				(missing == nil) != c.saved {
				t.Errorf("%s: after %v, silent %v, error %v, the file: %v", name, waited, silent, err, missing)
			}
		})
	}
}
