package repair

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// UpgradeFile is in the data directory while an upgrade can be undone.
const UpgradeFile = "upgrade.json"

// UpgradeCommand declares "upgrade".
func UpgradeCommand() cmdline.Command {
	var force bool
	return cmdline.Command{Name: "upgrade", Summary: "Show, finish or undo an upgrade.", Commands: []cmdline.Command{{
		Name: "status", Summary: "Show how far an upgrade is.", Example: "guantong upgrade status",
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			return call.Print(requestUpgrade(ctx, c, "status"))
		}),
	}, {
		Name: "confirm", Summary: "Make a backup, and finish the upgrade.", Example: "guantong upgrade confirm",
		Flags: []cmdline.Flag{cmdline.Bool(&force, "force", "confirm without making a backup")},
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if err := handOutFirstBackupKey(ctx, c, call.Out); err != nil {
				return err
			}
			if force {
				return call.Print(requestUpgrade(ctx, c, "force"))
			}
			return call.Print(requestUpgrade(ctx, c, "confirm"))
		}),
	}, {
		Name: "undo", Summary: "Prepare this node for the old program.", Example: "guantong upgrade undo",
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			return undoUpgrade(ctx, c, call.Out)
		}),
	}}}
}

// handOutFirstBackupKey does for an upgraded site what set-up does for a new one. A script gets no key: it would
// drop it, and nobody could open the backups after the server's loss.
func handOutFirstBackupKey(ctx context.Context, c config.Config, out io.Writer) error {
	if d := datadir.New(c, nil); language.IsTerminal(out) && d.LacksBackupKey() {
		return showBackupKey(ctx, d, out)
	}
	return nil
}

func requestUpgrade(ctx context.Context, c config.Config, verb string) (string, error) {
	text, err := controlapi.At(c.Data).Within(controlapi.BackupTimeout).Request(ctx, "upgrade", verb, language.Terminal())
	if err != nil && ctx.Err() != nil {
		err = errors.New(problem.Say("已中断：升级是否已完成，见 guantong upgrade status",
			"interrupted: guantong upgrade status shows whether the upgrade has finished").In(language.Terminal()))
	}
	return text, err
}

// forgetUpgrade lets a stopped node's next upgrade begin anew, and returns the cluster version of its data.
func forgetUpgrade(ctx context.Context, c config.Config) (from uint32, err error) {
	err = withStoppedSite(c, func(d *datadir.Dir) (err error) {
		if err := d.Open(); err != nil {
			return err
		}
		record := d.RecordConfig()
		record.ReadOnly = true
		if d.Record, err = cluster.Open(ctx, record); err != nil {
			return err
		}
		from = d.SiteVersion()
		return os.RemoveAll(filepath.Join(c.Data, UpgradeFile))
	})
	return from, err
}

// undoUpgrade prepares this node for the old program. It also works if the new one doesn't start.
func undoUpgrade(ctx context.Context, c config.Config, out io.Writer) error {
	var from uint32
	answer, err := controlapi.At(c.Data).Request(ctx, "upgrade", "undo", language.Terminal())
	if _, noServer := errors.AsType[*net.OpError](err); noServer {
		from, err = forgetUpgrade(ctx, c)
	} else if err == nil {
		_, err = fmt.Sscan(answer, &from)
	}
	if err != nil {
		return err
	}
	if !datadir.IsOldVersion(from) {
		return fmt.Errorf("no upgrade can be undone: the site has cluster version %d. A program with a lower one "+
			"needs a backup from before the upgrade; see \"Going back\" in the manual's upgrade.md", from)
	}
	removed, err := c.RemoveNewKeys(ReleaseAt(from).Commit)
	if err != nil {
		return fmt.Errorf("fit the configuration to the old program: %w", err)
	}
	var lines []problem.Phrase
	if len(removed) > 0 {
		lines = append(lines, problem.Say("已从配置中移除旧程序不认识的项：{0}。完整配置保存在 {1}。",
			"Keys that the old program doesn't know were removed: {0}. The whole configuration is kept in {1}.").
			With(strings.Join(removed, ", "), c.Path+config.UpgradedSuffix))
	}
	lines = append(lines, problem.Say("本节点可以改用 {0}，记录不会丢失；更早的版本不能使用这些数据。"+
		"现在请安装 {0} 并重启服务，再对其他节点依次操作。",
		"This node is ready for release {0}, with its whole record; an earlier release can't use it. Now install {0} "+
			"and restart the server; then do the same at the next node.").With(ReleaseAt(from).Number))
	_, err = fmt.Fprintln(out, language.Lines(lines, language.Terminal()))
	return err
}
