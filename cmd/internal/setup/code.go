package setup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports/internet"
)

// IsCode reports whether the value of -join is a code from the console, or names a township's file.
func IsCode(join string) bool {
	info, err := os.Stat(join)
	return member.IsCode(join) || (err == nil && info.Mode().IsRegular())
}

// TakeCode sets a stopped server up by the value of -join.
func TakeCode(ctx context.Context, c config.Config, join string, out io.Writer) error {
	d := datadir.New(c, nil)
	err := d.Lock()
	switch {
	case err != nil:
	case d.HasDraft():
		err = d.AdoptDraft()
	case d.HasSite():
		err = fmt.Errorf("%s: %w", c.Data, ErrHasSite)
	default:
		if err = draftAndShow(ctx, c, join, out); d.HasDraft() {
			err = errors.Join(err, d.AdoptDraft())
		}
	}
	if advice := adviceFor[fusion.ReasonOf(err)]; advice != "" {
		err = fmt.Errorf("%w\n  %s", err, advice)
	}
	return errors.Join(err, d.Unlock())
}

// ErrHasSite refuses a code at a server that has a site.
var ErrHasSite = errors.New("this server has a site already, so the code wasn't used 本机已有站点，接入码未使用")

var adviceFor = map[string]string{
	"bad_join_code":    "接入码不完整，请重新复制。",
	"token_unknown":    "接入码无效，请重新生成。",
	"token_used":       "接入码已被使用，请重新生成。",
	"token_expired":    "接入码已过期，请重新生成。",
	"token_revoked":    "接入码已被撤销，请重新生成。",
	"wrong_clock":      "本机时钟不准，请校准后重试。",
	"join_other_site":  "请删去配置文件中的 site 一节后重试。",
	"join_unreachable": "连不上生成接入码的服务器，请检查网络和 7400 端口；没有网络时请改用 U 盘文件。",
}

func draftAndShow(ctx context.Context, c config.Config, join string, out io.Writer) error {
	text, file := join, ""
	if !member.IsCode(join) {
		content, err := readAtMost(join, member.MaxFile)
		if err != nil {
			return err
		}
		text, file = string(content), join
	}
	var shown bytes.Buffer // the passwords count only if the code is accepted
	j, err := Draft(ctx, c, wire.JoinRequest{Code: text}, &shown)
	if err != nil {
		return err
	}
	fmt.Fprintf(&shown, "This server is %s of site %d %s 本机已设置完毕.\n", j.Node, j.Site, j.Name)
	if j.User != "" {
		fmt.Fprintf(&shown, "People in its address book 通讯录人数: %d\n", j.People)
	}
	if !j.Encrypted {
		fmt.Fprintln(&shown, "The data is not encrypted: a thief of this machine can read it 数据未加密.")
	}
	if j.Reply != "" {
		fmt.Fprintln(&shown, "The site above wasn't reached. Take this reply to its console 未连上上级站点，请把回执带回上级录入:")
		fmt.Fprintln(&shown, keepReply(j.Reply, file))
	}
	_, err = shown.WriteTo(out)
	return err
}

func readAtMost(file string, limit int64) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit))
}

// keepReply writes a reply beside the township's file, and returns its name. If it can't, it returns the reply itself.
func keepReply(reply, file string) string {
	name := strings.TrimSuffix(file, ".txt") + "-reply.txt"
	if file == "" || osdir.WriteFile(name, []byte(reply+"\n")) != nil {
		return reply
	}
	return name
}

// Draft sets a code's site up in a draft of the data directory, which the caller has locked. It prints a township's
// password and backup key to out.
func Draft(ctx context.Context, c config.Config, q wire.JoinRequest, out io.Writer) (wire.JoinReply, error) {
	code, err := member.ParseCode(q.Code)
	if err != nil {
		return wire.JoinReply{}, err
	}
	announce := input.Compact(q.Address)
	if announce != "" {
		if _, _, err := net.SplitHostPort(announce); err != nil {
			announce = net.JoinHostPort(strings.Trim(announce, "[]"), "7400")
		}
		if !internet.CanDial(announce) {
			return wire.JoinReply{}, fusion.E(fusion.BadRequest, "bad_own_address", "%.64q is no HOST or HOST:PORT", q.Address)
		}
	}
	if code.Township {
		return draftTownship(ctx, c, code, announce, out)
	}
	text, node, err := code.AskSettings(ctx, time.Now)
	if err != nil {
		return wire.JoinReply{}, err
	}
	var shared config.Shared
	if err := yamlfile.Decode(text, &shared); err != nil {
		return wire.JoinReply{}, fmt.Errorf("read the site's settings; install the same release as there: %w", err)
	}
	d, err := openDraft(c, shared, node, announce)
	if err != nil {
		return wire.JoinReply{}, err
	}
	return describe(d), d.EndDraft(d.Join(ctx, code.String()))
}

func openDraft(c config.Config, shared config.Shared, node, announce string) (*datadir.Dir, error) {
	given, err := c.Program.Give(shared, node, announce)
	if err != nil {
		return nil, err
	}
	next, err := c.Program.LoadWith(c.Path, given)
	if err != nil {
		return nil, err
	}
	if next.Site.Number != shared.Site.Number {
		return nil, fusion.E(fusion.Conflict, "join_other_site", "the code is for site %d, but %s names site %d: "+
			"delete its section site", shared.Site.Number, cmp.Or(c.Path, "the configuration"), next.Site.Number)
	}
	return datadir.NewDraft(next, given)
}

func describe(d *datadir.Dir) wire.JoinReply {
	return wire.JoinReply{Site: d.Config.Site.Number, Name: d.Config.Site.Name, Node: d.Config.Node,
		Encrypted: d.Vault.Sealed()}
}
