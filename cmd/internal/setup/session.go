package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/state"
)

// session is one run of "guantong setup", which sets up a site for production or changes an existing one.
type session struct {
	program  config.Program
	out      io.Writer
	language string
	file     string        // the configuration
	old      config.Config // before this run
	site     state.Site    // before this run; its number is 0 if there is none

	// The answers. An empty one changes nothing.
	data, number, name, key, backup, listen string
	separate                                string // "y" or "n"
	endTrial                                bool

	atTerminal bool // a person types the answers
}

// text chooses the operator's language.
func (u *session) text(chinese, english string) string {
	if u.language == "zh" {
		return chinese
	}
	return english
}

func (u *session) say(chinese, english string, args ...any) {
	fmt.Fprintln(u.out, fmt.Sprintf(u.text(chinese, english), args...))
}

func (u *session) refusal(chinese, english string, args ...any) error {
	return fmt.Errorf(u.text(chinese, english), args...)
}

func (u *session) load(ctx context.Context) (err error) {
	if _, err = os.Stat(u.file); errors.Is(err, fs.ErrNotExist) {
		u.old, err = u.program.Defaults()
	} else {
		u.old, err = u.program.Load(u.file)
	}
	if err != nil {
		return err
	}
	u.old.Data = cmp.Or(u.data, u.old.Data)
	u.site, err = storedSite(ctx, u.old)
	return err
}

// apply checks the new configuration before it changes the site.
func (u *session) apply(ctx context.Context) error {
	draft, err := draftConfig(u.file, u.settings())
	if err != nil {
		return err
	}
	defer draft.discard()
	c, err := u.program.Load(draft.path)
	if err != nil {
		return err
	}
	if err := u.prepareBackup(ctx, c); err != nil {
		return err
	}
	finish := u.changeSite
	if u.site.Number == 0 {
		finish = u.foundSite
	}
	if err := finish(ctx, c, draft); err != nil {
		return err
	}
	start, options := "systemctl restart guantong", cmdline.Call{Program: u.program, File: u.file}.Options()
	if options != "" { // -data is in the file now
		start = "guantong serve" + options
	}
	u.say("站点 %d %s 已设置，配置在 %s。\n现在启动或重启服务：%s", "Site %d %s is set up in %s.\nNow start or restart the server: %s",
		c.Site.Number, c.Site.Name, u.file, start)
	if u.separate == "y" {
		u.say("三员分立已开启：添加人员前，请审计管理员先在“审计”页批准。本站其他节点也须配置 %s。",
			"Before people are added, the audit administrator approves on the audit page. Every node needs %s.",
			"security.separate_admins: true")
	}
	u.say("然后试做一次备份：guantong backup now%s", "Then try a backup: guantong backup now%s", options)
	return nil
}

func (u *session) foundSite(ctx context.Context, c config.Config, draft configDraft) error {
	if err := u.prepareKey(ctx, c); err != nil {
		return err
	}
	if err := draft.commit(); err != nil { // first, because the data can't be opened without the key that it names
		return err
	}
	d := datadir.New(c, nil)
	const trial = false
	if err := errors.Join(initSite(ctx, d, trial, u.out), d.Close()); err != nil {
		return err
	}
	if !d.Vault.Sealed() {
		u.say("数据未加密：服务器被盗时，数据和站点密钥会泄露。", "The data is not encrypted: a thief of this machine can read it.")
	}
	return nil
}
