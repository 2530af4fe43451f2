package repair

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/state/audit"
)

// AuditCommand declares "audit".
func AuditCommand() cmdline.Command {
	var since audit.Head
	var source restoreSource
	setSince := func(text string) (err error) {
		since, err = audit.ParseHead(text)
		return err
	}
	return cmdline.Command{Name: "audit", Summary: "Check the audit log.", Commands: []cmdline.Command{{
		Name: "verify", Summary: "Check the audit log's hash chain, in a backup or with the server stopped.",
		Details: "Keep the head that it prints elsewhere, for the next check.",
		Example: "guantong audit verify -from /var/backups/guantong",
		Flags: []cmdline.Flag{
			cmdline.Func(setSince, "since NUMBER:HASH",
				"also check that the log up to that head wasn't cut or rewritten"),
			cmdline.String(&source.from, "from SOURCE", "check the latest backup there; its record is copied to $TMPDIR"),
			cmdline.String(&source.keyFile, "key FILE", "the backup's key, if this machine doesn't have it"),
		},
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			head, err := verifyAudit(ctx, c, source, since, call.Err)
			return call.Print(fmt.Sprintf("the audit chain is whole: %d entries, head %d:%x",
				head.Seq, head.Seq, head.Hash), err)
		}),
	}}}
}

func verifyAudit(ctx context.Context, c config.Config, source restoreSource, since audit.Head,
	notes io.Writer) (head audit.Head, err error) {
	if source.from == "" {
		err = withStoppedSite(c, func(d *datadir.Dir) (err error) {
			head, err = d.VerifyAudit(ctx, since)
			return err
		})
		return head, err
	}
	opt, cleanup, err := source.open(ctx, datadir.New(c, nil), notes)
	if err != nil {
		return head, err
	}
	defer func() { err = errors.Join(err, cleanup()) }()
	// The copy is encrypted with a key that dies with this command, so a crash leaves nothing readable.
	record := cluster.Config{Key: []byte(rand.Text()[:24])}
	if record.Dir, err = os.MkdirTemp("", "guantong-audit-"); err != nil {
		return head, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(record.Dir)) }()
	if _, err := backup.Read(ctx, opt, recordOnly{record}); err != nil {
		return head, err
	}
	record.ReadOnly = true
	node, err := cluster.Open(ctx, record)
	if err != nil {
		return head, err
	}
	head, err = audit.VerifyTo(audit.Entries(node), since)
	return head, errors.Join(err, node.Close())
}

// recordOnly is a backup.Target that takes only the state. Unlike a restore it adds nothing to the audit log.
type recordOnly struct{ record cluster.Config }

// HasFile implements backup.Target.
func (recordOnly) HasFile(string) bool { return true }

// File implements backup.Target.
func (recordOnly) File(string, io.Reader) error { return nil }

// Extra implements backup.Target.
func (recordOnly) Extra(_ string, in io.Reader) error {
	_, err := io.Copy(io.Discard, in)
	return err
}

// Outbox implements backup.Target.
func (recordOnly) Outbox(func() (io.ReadCloser, error)) error { return nil }

// State implements backup.Target.
func (r recordOnly) State(about backup.About, open func() (io.ReadCloser, error)) error {
	return cluster.Seed(r.record, cluster.Point{Index: about.Index, Term: about.Term}, open)
}
