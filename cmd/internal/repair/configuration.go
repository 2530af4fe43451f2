package repair

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// configurationEntry holds the configuration's files by name, as JSON. Earlier releases accept this name, and
// seal the file like a key.
const configurationEntry = "keys/configuration.key"

// Limits of the configuration in a backup, in octets.
const (
	maxConfigurationFile = 4 << 20
	maxConfiguration     = 32 << 20
)

// elsewhereDir holds files from outside the configuration's directory, under their full paths.
const elsewhereDir = "elsewhere"

// namedFiles lists the configuration, and the passwords and certificates that it names. It leaves out the keys that
// seal the data and the backups.
func namedFiles(c config.Config) []string {
	names := []string{c.Path, c.Console.Certificate, c.Console.Key}
	yamlfile.Walk(reflect.ValueOf(c), func(key string, _ reflect.StructTag, v reflect.Value) {
		isPeerFile := slices.Contains([]string{".ca", ".sign", ".seal"}, filepath.Ext(key)) &&
			strings.HasPrefix(key, "bundles.")
		if v.Kind() == reflect.String && (strings.HasSuffix(key, "_file") || isPeerFile) {
			names = append(names, v.String())
		}
	})
	return slices.DeleteFunc(names, func(name string) bool {
		return name == "" || name == c.Seal.KeyFile || name == c.Backup.KeyFile
	})
}

// packConfiguration returns the content of configurationEntry. An unreadable file doesn't cost the whole backup.
func packConfiguration(running config.Config, log *slog.Logger) ([]byte, error) {
	if running.Path == "" {
		return nil, fs.ErrNotExist
	}
	c, err := running.Program.Load(running.Path) // it may have changed since the start
	if err != nil {
		c = running
	}
	home, err := filepath.Abs(filepath.Dir(c.Path))
	if err != nil {
		return nil, err
	}
	packed, left := make(map[string][]byte), maxConfiguration
	for _, name := range namedFiles(c) {
		content, err := readRegularFile(name, min(left, maxConfigurationFile))
		full, absErr := filepath.Abs(name)
		if err = errors.Join(err, absErr); err != nil {
			log.Warn("a file of the configuration is not in the backup", "error", err)
			continue
		}
		if name, _ = filepath.Rel(home, full); !filepath.IsLocal(name) {
			name = filepath.Join(elsewhereDir, full)
		}
		packed[name] = content
		left -= len(name) + len(content)
	}
	return json.Marshal(packed)
}

func readRegularFile(name string, limit int) ([]byte, error) {
	if info, err := os.Stat(name); err == nil && (!info.Mode().IsRegular() || info.Size() > int64(limit)) {
		return nil, fmt.Errorf("%s is not a file of at most %d bytes", name, limit)
	}
	return os.ReadFile(name)
}

// restoreConfiguration writes a backup's configuration into a directory, and nowhere else.
func restoreConfiguration(ctx context.Context, opt backup.Options, dir string, out io.Writer) error {
	text, err := backup.ReadExtra(ctx, opt, configurationEntry, 2*maxConfiguration) // JSON makes it longer
	if err != nil {
		return err
	}
	var packed map[string][]byte
	if json.Unmarshal(text, &packed) != nil || len(packed) == 0 {
		return language.Errorf("备份中没有配置：原服务器没有配置文件，或是 0.2 及更早的版本",
			"the backup has no configuration: its server ran without one, or ran release 0.2 or earlier")
	}
	if err := osdir.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for _, name := range slices.Sorted(maps.Keys(packed)) {
		if err := restoreConfigurationFile(root, name, packed[name]); err != nil {
			return err
		}
		line := filepath.Join(dir, name)
		if original, ok := strings.CutPrefix(name, elsewhereDir+"/"); ok {
			line += language.For(out, "：请移到 /", ": move it to /") + original
		}
		if _, err := fmt.Fprintln(out, language.For(out, "已恢复", "restored"), line); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintln(out, language.For(out, "请核对节点名称和地址，再恢复数据：运行同一命令，去掉 -configuration。",
		"Check its node's name and addresses, then restore the data: the same command without -configuration."))
	return err
}

// restoreConfigurationFile keeps a different file of that name. The server reads the new one through its group.
func restoreConfigurationFile(root *os.Root, name string, content []byte) error {
	if old, err := root.ReadFile(name); err == nil {
		if bytes.Equal(old, content) { // the package's file has root's group, so it must keep its mode
			return nil
		}
		if err := root.Rename(name, name+".before-restore"); err != nil {
			return err
		}
	}
	if err := root.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Chmod(0o640), osdir.Close(f))
}

// takeGivenSite takes the site's number from the backup of a server that joined by a code, since no file names it.
func takeGivenSite(ctx context.Context, d *datadir.Dir, opt backup.Options) error {
	text, err := backup.ReadExtra(ctx, opt, config.GivenToSite, maxConfigurationFile)
	if err != nil || len(text) == 0 {
		return err
	}
	c, err := d.Config.Program.LoadWith(d.Config.Path, config.Given{Site: text})
	if err == nil {
		d.Config.Site = c.Site
	}
	return err
}
