package repair

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/state"
)

func awaitBackup(conn io.Reader, out io.Writer) error {
	for dec := json.NewDecoder(conn); ; {
		var reply controlapi.BackupReply
		if err := dec.Decode(&reply); err != nil {
			return fmt.Errorf("the backup was interrupted, the same command goes on with it: %w", err)
		}
		switch {
		case reply.Error != "":
			return errors.New(reply.Error)
		case reply.Done != nil:
			return printBackupResult(out, language.For(out, "已备份", "backed up"), *reply.Done)
		}
	}
}

// printBackupResult prints the result of a backup or restore, and what is missing from it.
func printBackupResult(out io.Writer, what string, r backup.Result) error {
	format := language.For(out, "%s：站点 %d %s，第 %s 代，日志至第 %d 条，%s；%d 个文件（%d 个原已存在），%d 字节\n",
		"%s: site %d %s, incarnation %s, up to log entry %d, %s; %d files (%d were there already), %d octets\n")
	_, err := fmt.Fprintf(out, format,
		what, r.About.Site, r.About.SiteName, state.IncarnationText(r.About.Incarnation), r.About.Index,
		time.UnixMilli(r.About.At).Format(time.RFC3339), r.Files, r.Reused, r.Octets)
	if err == nil && r.About.Behind {
		_, err = fmt.Fprintln(out, language.For(out, "注意：备份只到上述时间为止。该节点当时未能与其他节点同步，之后的更改可能缺失。",
			"WARNING: it reaches only to that time. The node couldn't catch up with the others, so later changes may be missing."))
	}
	if err != nil || r.Missing == 0 {
		return err
	}
	format = language.For(out, "记录中有 %d 个文件在备份时不在该节点上：\n  %s\n",
		"%d files that the record names were not on the node that was backed up:\n  %s\n")
	_, err = fmt.Fprintf(out, format, r.Missing, strings.Join(r.Lacks, "\n  "))
	return err
}
