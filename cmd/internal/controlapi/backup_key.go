package controlapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// BackupKeyWait is how long a server gets to start, and then how long the others get to say if they have a key.
const BackupKeyWait = 10 * time.Second

// HandOutBackupKey shows the site's backup key. Before it makes one, it has the server ask the other nodes for theirs.
func HandOutBackupKey(ctx context.Context, d *datadir.Dir, out io.Writer) error {
	if !d.HasMetNodes() || !d.WouldMakeBackupKey() {
		return d.HandOutBackupKey(out)
	}
	server := At(d.Config.Data)
	silent, err := server.awaitBackupKey(ctx)
	if err != nil {
		return fmt.Errorf("no backup key was made, since only a running server can ask the others for theirs: %w", err)
	}
	if silent != "" {
		if _, err := fmt.Fprintf(out, "No answer from %s (down, or release 0.4), so this key is new. "+
			"Keep any earlier key too.\n%[1]s 没有应答（未运行，或仍是 0.4 版），因此新生成一个密钥。以前抄过的密钥请继续保留。\n",
			silent); err != nil {
			return err
		}
	}
	if err := d.HandOutBackupKey(out); err != nil {
		return err
	}
	_, _ = server.Request(ctx, "key") // it tells the others at once; if that fails, they hear of it a second later
	return nil
}

// awaitBackupKey returns the nodes that didn't answer. It tries again, since the server may still be starting.
func (c Client) awaitBackupKey(ctx context.Context) (silent string, err error) {
	starting, cancel := context.WithTimeout(ctx, BackupKeyWait)
	defer cancel()
	for {
		silent, err = c.Request(ctx, "key")
		if _, noServer := errors.AsType[*net.OpError](err); !noServer || !jobs.Pause(starting, time.Second/10) {
			return silent, err
		}
	}
}
