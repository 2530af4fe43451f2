package repair

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// explainRestoreError puts the Chinese cause above the English error, if errOut is a Chinese terminal.
func explainRestoreError(err error, errOut io.Writer) error {
	if err == nil || !language.ReadsChinese(errOut) {
		return err
	}
	return fmt.Errorf("%s\n%w", restoreCauseZh(err), err)
}

func restoreCauseZh(err error) string {
	if known, ok := errors.AsType[language.Error](err); ok {
		return known.Zh
	}
	switch {
	case errors.Is(err, cmdline.ErrUsage):
		return "用法：guantong restore -from 目录；其他选项见 guantong help restore"
	case errors.Is(err, backup.ErrNoKey):
		return "备份已加密：请把抄下的备份密钥写入一个文件，用 -key 指定"
	case errors.Is(err, backup.ErrWrongKey):
		return "密钥不对：请用 -key 指定备份时的密钥文件。如果密钥无误，则备份已损坏"
	case errors.Is(err, backup.ErrDamaged), errors.Is(err, sealed.ErrNotSealed):
		return "备份已损坏：请换一份。自动备份可用 -list 查看，用 -generation 选择"
	case errors.Is(err, backup.ErrNone):
		return "没有找到所需的备份：请检查 -from 和备份盘。自动备份可用 -list 查看"
	case errors.Is(err, fs.ErrPermission):
		return "没有权限读写下面的文件"
	case errors.Is(err, syscall.ENOSPC), fusion.FaultOf(err) == fusion.Full:
		return "磁盘空间不足：腾出空间后重新运行同一命令"
	}
	return "操作没有完成，原因如下"
}

const restoreNote = "The site begins anew on this node alone, as another incarnation: " +
	"nodes of the one before are not let in. " +
	"It will call other sites and use its gateways; if the real site still runs, restore with -rehearse instead.\n" +
	"Changes made after the backup are lost. People and phones revoked or deleted since then get in again, and " +
	"earlier passwords work: repeat those changes. Give later orders again, and enrol newer phones again."

const restoreNoteZh = "本站将作为新的一代在本节点单独运行，上一代的节点不能接入。" +
	"启动后会连接其他站点并使用网关；如果原站点仍在运行，请改用 -rehearse 恢复。\n" +
	"备份之后的更改已丢失：此后停用或删除的人员和手机又能登录，旧密码重新生效，请重做这些更改。" +
	"此后的指令请重新下达，新增的手机请重新登记。"

const rehearsalNoteZh = "这是恢复验证副本，没有链路和网关，重启后也是如此。" +
	"如需正式恢复，请去掉 -rehearse，重新恢复到空的数据目录。"
