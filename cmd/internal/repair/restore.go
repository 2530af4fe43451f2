package repair

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// restoreOptions are the operator's choices for a restore.
type restoreOptions struct {
	rehearse   bool
	unseal     bool
	force      bool   // although the site still runs
	generation string // as the operator has named it
}

// refuseUnsealing refuses to write a sealed site's data, and the key of its CA, to the disk without
// encryption.
func refuseUnsealing(d *datadir.Dir, opt backup.Options, about backup.About) error {
	key, err := d.Config.SealKey()
	wasSealed := opt.Key != nil && !about.Unsealed
	willBeSealed := key != nil
	if err != nil || willBeSealed || !wasSealed {
		return err
	}
	return language.Errorf("备份已加密，但 %s 不会加密：请指定密钥（配置中的 seal.key_file 或 %s），"+
		"或加 -unsealed 不再加密。未做任何更改",
		"the backup is encrypted, but %s would not be: name a key (seal.key_file in the configuration, or %s), "+
			"or add -unsealed to keep the site without encryption. Nothing was changed",
		d.Config.Data, sealed.KeyVariable)
}

// backupKey returns the key of a backup: the named one, else the configured or the site's backup key if it fits,
// else that of the data directory. It returns nil if the backup isn't sealed.
func backupKey(d *datadir.Dir, keyFile string, opt backup.Options) ([]byte, error) {
	if keyFile != "" {
		key, err := sealed.ReadKey(keyFile)
		if err != nil {
			return nil, err
		}
		return keyIfSealed(key, opt), nil
	}
	for _, file := range []string{d.Config.Backup.KeyFile, d.KeyFile(datadir.BackupKeyFile)} {
		if opt.Key, _ = sealed.ReadKey(file); opt.Key != nil {
			if _, err := backup.Open(opt); err == nil {
				return opt.Key, nil
			}
		}
	}
	key, err := d.Config.SealKey()
	if err != nil || key == nil {
		return nil, err
	}
	return keyIfSealed(key, opt), nil
}

func keyIfSealed(key []byte, opt backup.Options) []byte {
	opt.Key = key
	if _, err := backup.Open(opt); errors.Is(err, sealed.ErrNotSealed) {
		return nil
	}
	return key
}

// restore restores a backup, or continues an interrupted restore.
func restore(ctx context.Context, d *datadir.Dir, opt backup.Options,
	choices restoreOptions) (res backup.Result, err error) {
	if res, err = backup.Open(opt); err != nil {
		return res, err
	}
	if res.About.Site != d.Config.Site.Number && !choices.rehearse {
		if err := takeGivenSite(ctx, d, opt); err != nil {
			return res, err
		}
	}
	if res.About.Site != d.Config.Site.Number && !choices.rehearse { // a rehearsal takes the backup's number
		return res, language.Errorf("备份属于站点 %d，而配置中是站点 %d：请先用 -configuration 恢复配置，或修改 site.number",
			"the backup is of site %d, the configuration names site %d: "+
				"first restore the configuration with -configuration, or change site.number",
			res.About.Site, d.Config.Site.Number)
	}
	if res.About.Cluster > state.ClusterVersion {
		return res, language.Errorf("备份的集群版本是 %d，本程序只支持到 %d：请安装新版程序",
			"the backup has cluster version %d, but this program knows only %d: install a newer one",
			res.About.Cluster, state.ClusterVersion)
	}
	if err := refuseUnsealing(d, opt, res.About); err != nil && !choices.unseal {
		return res, err
	}
	repair, err := beginRestore(ctx, d, opt, res.About, choices)
	if err != nil {
		return res, err
	}
	opt.Room = datadir.FreeSpaceCheck(d.Config.Data, uint64(d.Config.Disk.Reserve))
	to := &restoreTarget{dir: d}
	if to.files, err = openFiles(d); err != nil {
		return res, err
	}
	if res, err = backup.Read(ctx, opt, to); err != nil {
		return res, err
	}
	recovery := state.Recovery{Kind: state.Restored, Index: res.About.Index, Term: res.About.Term,
		Backup: state.Millis(res.About.At)}
	site, err := beginIncarnation(ctx, d, repair, recovery)
	if err == nil && choices.rehearse {
		err = d.MarkRehearsal(config.Site{Number: site.Number, Name: site.Name, Realm: site.Realm})
	} else if err == nil {
		err = d.UnmarkRehearsal()
	}
	if err != nil {
		return res, err
	}
	return res, d.MarkFinished()
}

// beginRestore checks that the directory is empty, or half restored from the same backup, and marks it as
// unfinished.
func beginRestore(ctx context.Context, d *datadir.Dir, opt backup.Options, about backup.About,
	choices restoreOptions) (datadir.UnfinishedRepair, error) {
	entries, err := osdir.Read(d.Config.Data)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return datadir.UnfinishedRepair{}, err
	}
	if err := d.OpenForRepair(); err != nil {
		return datadir.UnfinishedRepair{}, err
	}
	from := fmt.Sprintf("%s@%d/%d", opt.Dir, about.Index, about.At) // identifies this backup
	pending, err := d.Unfinished()
	if err == nil && pending == nil {
		err = refuseOtherData(d, entries)
	}
	if err == nil && !choices.rehearse && !choices.force {
		err = refuseTwin(ctx, opt, about)
	}
	switch {
	case err != nil:
		return datadir.UnfinishedRepair{}, err
	case pending != nil && pending.From == from:
		// The files there are from this backup and were checked. The record is written last, so it may be
		// incomplete.
		return *pending, os.RemoveAll(filepath.Join(d.Config.Data, "record"))
	case pending != nil:
		return datadir.UnfinishedRepair{},
			language.Errorf("%s 中的 %q 尚未完成，不能改用另一份备份",
				"%s is half way through %q, and this is another backup", d.Config.Data, pending.Command)
	}
	repair := datadir.UnfinishedRepair{Command: "guantong restore -from " + opt.Dir, From: from, ID: newID(),
		Before: about.Incarnation}
	if choices.generation != "" {
		repair.Command += " -generation " + choices.generation
	}
	if choices.rehearse {
		repair.Command += " -rehearse"
	}
	if choices.force {
		repair.Command += " -force"
	}
	repair.Incarnation = datadir.NextIncarnation(about.Incarnation)
	return repair, d.SetUnfinished(repair)
}

func refuseOtherData(d *datadir.Dir, entries []os.DirEntry) error {
	for _, f := range entries {
		if f.Name() != datadir.LockFile && f.Name() != sealed.VaultFile {
			return language.Errorf("%s 中已有 %s：只能恢复到空的数据目录",
				"%s holds %s: a backup is restored into an empty data directory", d.Config.Data, f.Name())
		}
	}
	return nil
}
