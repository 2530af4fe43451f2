package repair

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// manualBackup holds the flags of "backup".
type manualBackup struct{ to, keyFile string }

// BackupCommand declares "backup".
func BackupCommand() cmdline.Command {
	b := new(manualBackup)
	return cmdline.Command{
		Name: "backup", Summary: "Back up the running site.",
		Details: "It needs -to. A second run resumes or updates the backup there.",
		Example: "guantong backup -to /mnt/stick/guantong",
		Flags: []cmdline.Flag{
			cmdline.String(&b.to, "to DIR", "a directory, a pipe or a tape; or - for standard output"),
			cmdline.String(&b.keyFile, "key FILE", "encrypt the backup with this key instead of the site's"),
		},
		Run: cmdline.Configured(b.write),
		Commands: []cmdline.Command{{
			Name: "status", Summary: "Show the automatic backups of all nodes.",
			Example: "guantong backup status", Run: b.automatic("status"),
		}, {
			Name: "now", Summary: "Make this node's automatic backup now.",
			Example: "guantong backup now", Run: b.automatic("now"),
		}, {
			Name: "key", Summary: "Show the key that encrypts backups, to be written down.",
			Details: "A site without one gets it now. From then on, a restore from another disk needs it.",
			Example: "guantong backup key",
			Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
				return showBackupKey(ctx, datadir.New(c, nil), call.Out)
			}),
		}},
	}
}

func showBackupKey(ctx context.Context, d *datadir.Dir, out io.Writer) error {
	if _, err := os.Stat(d.KeyFile("ca.pem")); err != nil {
		return fmt.Errorf("no site in %s: %w", d.Config.Data, err)
	}
	return controlapi.HandOutBackupKey(ctx, d, out)
}

// automatic returns the action of "backup status" or "backup now".
func (b *manualBackup) automatic(verb string) cmdline.Action {
	return cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
		if *b != (manualBackup{}) {
			return cmdline.Usagef("automatic backups take their place and key from the configuration")
		}
		for _, t := range c.Backup.To {
			if _, err := os.Stat(t.Dir); err == nil && verb == "now" {
				_ = datadir.ChownForServer(c, t.Dir) // a stick may have no owners; the backup shows whether it can be written
			}
		}
		server := controlapi.At(c.Data).Within(controlapi.BackupTimeout)
		return call.Print(server.Request(ctx, "backups", verb, language.Terminal()))
	})
}

// write has the running server write a backup, so the place must be writable for the server's user.
func (b *manualBackup) write(ctx context.Context, c config.Config, call cmdline.Call) error {
	switch {
	case b.to == "":
		return cmdline.Usagef("say status, now, key, or -to DIR")
	case strings.Contains(b.to, "://"):
		return errors.New("backup: name a bucket in backup.to of the configuration, then run guantong backup now")
	case b.to != standardStream:
		return b.request(ctx, c, b.to, call.Out)
	}
	pipe, closePipe, err := controlapi.PipeTo(c, call.Out, "pipe") // the server can't reach our standard output
	if err != nil {
		return err
	}
	return errors.Join(b.request(ctx, c, pipe, call.Err), closePipe())
}

func (b *manualBackup) request(ctx context.Context, c config.Config, to string, out io.Writer) error {
	to, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	if _, err := os.Lstat(to); errors.Is(err, fs.ErrNotExist) {
		defer func() { _ = os.Remove(to) }() // only a refused backup leaves it empty
	}
	if !controlapi.IsStream(to) {
		if err := datadir.ChownForServer(c, to); err != nil {
			return err
		}
	}
	key, err := sealed.ReadKey(b.keyFile)
	if err != nil {
		return err
	}
	conn, err := controlapi.At(c.Data).Dial(ctx,
		fmt.Sprintf("backup %s %s", url.QueryEscape(to), hex.EncodeToString(key)))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	return awaitBackup(conn, out)
}
