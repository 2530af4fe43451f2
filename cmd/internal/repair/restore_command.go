package repair

import (
	"context"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
)

// restoreRequest holds the flags of "restore".
type restoreRequest struct {
	source           restoreSource
	options          restoreOptions
	list, check      bool
	configurationDir string
	language         string // empty: the terminal's
}

// RestoreCommand declares "restore".
func RestoreCommand() cmdline.Command {
	r := new(restoreRequest)
	source, bucket := &r.source, &r.source.bucket
	return cmdline.Command{
		Name: "restore", Summary: "Restore a backup into an empty data directory.", Details: "It needs -from.",
		Example: "guantong restore -from /mnt/stick/guantong -key backup.key -check",
		Flags: []cmdline.Flag{
			cmdline.String(&source.from, "from SOURCE",
				"a directory, file, pipe or tape; https://HOST/BUCKET; or - for standard input"),
			cmdline.String(&source.keyFile, "key FILE", "a file with the key that encrypted the backup, as it was written down"),
			cmdline.Bool(&r.list, "list", "only list the generations of automatic backups"),
			cmdline.String(&source.generation, "generation NAME", "take this generation instead of the newest"),
			cmdline.Bool(&r.check, "check", "only verify the backup, and write nothing"),
			cmdline.String(&r.configurationDir, "configuration DIR",
				"restore only the configuration, into this directory"),
			cmdline.Bool(&r.options.rehearse, "rehearse",
				"restore for a rehearsal: the site will have no links and no gateways"),
			cmdline.Bool(&r.options.force, "force", "restore although one of the site's servers still answers"),
			cmdline.Bool(&r.options.unseal, "unsealed", "restore an encrypted backup without encryption"),
			cmdline.String(&bucket.KeyID, "key-id ID", "S3: the access key; by default the one in backup.to"),
			cmdline.String(&bucket.SecretFile, "secret-file FILE", "S3: the file with that key's secret"),
			cmdline.String(&bucket.Region, "region REGION", "S3: the bucket's region"),
			cmdline.String(&bucket.CAFile, "ca-file FILE", "S3: the CA of the storage server"),
			cmdline.Bool(&bucket.BucketInHost, "bucket-in-host", "S3: address the bucket as BUCKET.HOST"),
			cmdline.Language(&r.language),
		},
		Run: func(ctx context.Context, call cmdline.Call) error {
			call.Out, call.Err = language.Choose(call.Out, r.language), language.Choose(call.Err, r.language)
			return explainRestoreError(cmdline.Configured(r.run)(ctx, call), call.Err)
		},
	}
}

func (r *restoreRequest) run(ctx context.Context, c config.Config, call cmdline.Call) (err error) {
	out := call.Out
	if r.source.from == "" {
		return cmdline.Usagef("name the backup with -from")
	}
	if r.list {
		return r.source.list(ctx, c, out)
	}
	d := datadir.New(c, nil)
	opt, cleanup, err := r.source.open(ctx, d, out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cleanup()) }()
	if r.source.keyFile != "" && opt.Key == nil { // somebody may have put it in the place of an encrypted one
		fmt.Fprintln(out, language.For(out, "注意：这份备份没有加密，所给的密钥没有用到。",
			"Note: this backup isn't encrypted, so the key isn't used."))
	}
	switch {
	case r.check:
		res, err := backup.Check(ctx, opt)
		if err != nil {
			return err
		}
		return printBackupResult(out, language.For(out, "备份完好", "whole"), res)
	case r.configurationDir != "":
		return restoreConfiguration(ctx, opt, r.configurationDir, out)
	}
	return r.restoreData(ctx, d, opt, call)
}

// restoreData makes the backup a new incarnation of its site.
func (r *restoreRequest) restoreData(ctx context.Context, d *datadir.Dir, opt backup.Options, call cmdline.Call) error {
	out := call.Out
	r.options.generation = r.source.generation
	res, err := restore(ctx, d, opt, r.options)
	if err := errors.Join(err, d.Close()); err != nil {
		return err
	}
	if err := printBackupResult(out, language.For(out, "已恢复", "restored"), res); err != nil {
		return err
	}
	note := language.For(out, restoreNoteZh, restoreNote)
	if r.options.rehearse {
		note = language.For(out, rehearsalNoteZh, datadir.RehearsalNote)
	} else if r.language == "" && note == restoreNote { // servers often have an English locale, and Chinese operators
		note = restoreNoteZh + "\n" + note
	}
	_, err = fmt.Fprintln(out, note, language.For(out, "启动服务：", "Start it:"), call.HowToStart())
	return err
}
