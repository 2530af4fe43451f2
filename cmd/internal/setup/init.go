package setup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os/exec"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// initRequest holds the flags of "init".
type initRequest struct {
	trial, seal bool
	invitation  string
	key         string
}

// InitCommand declares "init".
func InitCommand() cmdline.Command {
	r := new(initRequest)
	return cmdline.Command{
		Name: "init", Summary: "Set up a site from the configuration, or from a join code, without questions.",
		Details: "It is a production site, with three separate administrators (三员分立).\n" +
			"A code from the console makes a township with one administrator, or a further node, with all its settings.",
		Example: "guantong init -config /etc/guantong/guantong.yaml -seal\nguantong init -join CODE",
		Flags: []cmdline.Flag{
			cmdline.Bool(&r.trial, "trial", "set up a trial site instead: one administrator, some groups and telephones"),
			cmdline.String(&r.invitation, "join CODE", "take a join code, a township's file, or a node's TOKEN@HOST:7400"),
			cmdline.Bool(&r.seal, "seal", "also make the key in seal.key_file, which encrypts the data"),
			cmdline.String(&r.key, "key FILE", "like -seal, but first write FILE into the configuration as seal.key_file"),
		},
		Run: cmdline.Configured(r.run),
	}
}

func (r *initRequest) run(ctx context.Context, c config.Config, call cmdline.Call) (err error) {
	joins := r.invitation != ""
	if r.trial && joins {
		return cmdline.Usagef("say -trial or -join, not both")
	}
	if r.key != "" {
		if c, err = nameSealKey(c, r.key); err != nil {
			return err
		}
	}
	if r.seal || r.key != "" {
		if err := makeSealKey(c, call.Out); err != nil {
			return err
		}
	}
	if IsCode(r.invitation) {
		if err := TakeCode(ctx, c, r.invitation, call.Out); err != nil {
			return err
		}
		return startService(ctx, call)
	}
	d := datadir.New(c, nil)
	if joins && d.HasJoined() {
		return call.Print("This node has joined a site before, so the token wasn't used 本节点早已加入站点，令牌未使用", nil)
	}
	if !joins {
		err = initSite(ctx, d, r.trial, call.Out)
	} else if err = d.Open(); err == nil {
		err = d.Join(ctx, r.invitation)
	}
	if err := errors.Join(err, d.Close()); err != nil {
		return err
	}
	note := ""
	if !d.Vault.Sealed() && !r.trial && !joins {
		note = unsealedNote
	}
	return call.Print(note+"Now start the server 现在启动服务: "+call.HowToStart(), nil)
}

// startService starts the package's service, so that a code takes one command. Otherwise it says how to start.
func startService(ctx context.Context, call cmdline.Call) error {
	isService := call.Program.File != "" && call.Options() == ""
	if isService && exec.CommandContext(ctx, "systemctl", "start", "guantong").Run() == nil {
		return call.Print("The server was started 服务已启动", nil)
	}
	return call.Print("Now start the server 现在启动服务: "+call.HowToStart(), nil)
}

// ErrNoSite ends a server that finds no site and may not set up a trial site.
var ErrNoSite = errors.New(`there is no site yet 本机还没有站点.
  With a code for a township or a further server 凭接入码加入: guantong init -join CODE
  If this was its only server 从备份恢复: guantong restore -from DIR
  Only for a new site 仅限新建站点: guantong setup, or guantong init`)

const secondAdminAdvice = `Make a second security administrator, so that one can let the other back in.
请再建一名安全管理员，口令丢失时可互相重置。`

// openForFounding makes the keys and the record of an open directory.
func openForFounding(ctx context.Context, d *datadir.Dir) error {
	if err := d.OpenKeys(); err != nil {
		return err
	}
	if _, err := d.Certificate(); err != nil {
		return err
	}
	return d.OpenRecord(ctx)
}

func initSite(ctx context.Context, d *datadir.Dir, trial bool, out io.Writer) error {
	if err := d.Open(); err != nil {
		return err
	}
	if err := openForFounding(ctx, d); err != nil {
		return err
	}
	site, err := datadir.SiteOf(d.Record)
	if err != nil {
		return err
	}
	if site.Number != 0 {
		return fmt.Errorf("%s holds site %d already", d.Config.Data, site.Number)
	}
	hasher, err := identity.NewHasher(identity.DefaultParams(), rand.Reader)
	if err != nil {
		return err
	}
	if err := Found(ctx, d.Record, hasher, d.Config, trial, out); err != nil {
		return err
	}
	if !trial {
		fmt.Fprintln(out, secondAdminAdvice)
	}
	return d.AddFirstLimitedCA(ctx)
}
