package setup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/renumber"
)

// renumber gives the stopped site the number in c.
func (u *session) renumber(ctx context.Context, c config.Config) error {
	var stale []string
	c.EachNumber(func(key string, n reflect.Value) {
		if fusion.Number(n.Uint()).Site() == u.site.Number {
			stale = append(stale, key)
		}
	})
	if len(stale) > 0 {
		return u.refusal("请先把配置中的这些全号改为四位短号：%s",
			"first shorten these numbers in the configuration to their last four digits: %s", strings.Join(stale, ", "))
	}
	d := datadir.New(c, nil)
	if err := errors.Join(u.renumberRecord(ctx, d), d.Close()); err != nil {
		return err
	}
	u.say("编号已更改，短号和口令不变。请重新备份；以全号为 ID 的电台须重新写频；摄像头须重新上墙、标位置。",
		"The number is changed; short numbers and passwords stay. Make a new backup, reprogram radios whose IDs\n"+
			"are full numbers, and put cameras back on video walls and the map.")
	u.say("新备份完成后，请把各备份位置中的 site-%d-%s 移走，以免日后误恢复。",
		"After that backup, move site-%d-%s out of each backup target, so that nobody restores it by mistake.",
		u.site.Number, c.Node)
	return nil
}

func (u *session) renumberRecord(ctx context.Context, d *datadir.Dir) error {
	if err := d.Open(); err != nil {
		return u.refusal("更改编号前请先停止服务：%w", "stop the server before its number is changed: %w", err)
	}
	if err := openOnlyNode(ctx, d); err != nil {
		return err
	}
	if err := u.checkAlone(d); err != nil {
		return err
	}
	from, to := u.site.Number, d.Config.Site.Number
	change, err := state.Look(d.Record, func(v *state.View) (*renumber.Site, error) { return renumber.New(v, from, to) })
	if err != nil {
		return err
	}
	// Open pages know the old numbers, so everybody logs in again.
	err = errors.Join(d.Record.Close(), os.RemoveAll(d.KeyFile("sessions.json")))
	d.Record = nil
	if err != nil {
		return err
	}
	if err := cluster.Rewrite(ctx, d.RecordConfig(), change.Record); err != nil {
		return err
	}
	if d.Record, err = cluster.Open(ctx, d.RecordConfig()); err != nil {
		return err
	}
	return d.WriteAsOperator(ctx, command.AuditAdd,
		state.Audit{Action: "site.set", Target: "site", Result: "ok", Detail: fmt.Sprintf("number: %d → %d", from, to)})
}

// checkAlone refuses if anything outside this node's record has the old numbers.
func (u *session) checkAlone(d *datadir.Dir) error {
	peers, err1 := state.Look(d.Record, (*state.View).Peers)
	nodes, err2 := state.Look(d.Record, (*state.View).Nodes)
	switch {
	case len(nodes) > 1:
		return errSeveralNodes
	case len(peers) > 0:
		return u.refusal("本站已登记过其他站点或野外终端（%d），编号不能再更改",
			"the number is fixed, since another site or a field terminal (%d) has been enrolled", peers[0].Site)
	case d.Record.Held() > 0:
		return u.refusal("还有消息未写入记录，请先启动服务运行一分钟", "some messages aren't in the record yet: first run the server for a minute")
	}
	return errors.Join(err1, err2)
}
