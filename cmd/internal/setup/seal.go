package setup

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const unsealedNote = `The data is not encrypted: a thief of this machine gets the site's keys. To encrypt it now, empty
the data directory, set seal.key_file in the configuration, and run this command again with -seal.
数据未加密。如需加密：清空数据目录，在配置中填写 seal.key_file，加 -seal 重新运行本命令。
`

// makeSealKey writes a new key to seal.key_file, unless that file exists.
func makeSealKey(c config.Config, out io.Writer) error {
	file := c.Seal.KeyFile
	if file == "" {
		return errors.New("init -seal: set seal.key_file in the configuration to where the new key belongs, " +
			"such as a stick that is kept apart from this machine")
	}
	if _, err := os.Stat(filepath.Join(c.Data, "keys")); err == nil {
		return fmt.Errorf("init -seal: %s belongs to a site already; the manual's page on encryption says what to do", c.Data)
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o400)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("seal.key_file: %w", err)
	}
	var key [32]byte
	_, _ = rand.Read(key[:]) // it never fails
	_, err = fmt.Fprintf(f, "%x\n", key)
	if uid, gid, ownedByOther := datadir.Owner(c); ownedByOther && err == nil {
		err = f.Chown(uid, gid)
	}
	if err := errors.Join(err, f.Sync(), f.Close(), osdir.Sync(filepath.Dir(file))); err != nil {
		return errors.Join(fmt.Errorf("seal.key_file: %w", err), os.Remove(file))
	}
	_, err = fmt.Fprintln(out, "Keep a copy of the new key, or the data may be lost 请另存一份新密钥，丢失后数据无法读取:", file)
	return err
}

// nameSealKey writes seal.key_file into the configuration of a server without a site, and reads that again.
func nameSealKey(c config.Config, file string) (config.Config, error) {
	if datadir.New(c, nil).HasSite() {
		return c, fmt.Errorf("init -key: %s belongs to a site already; the manual's page on encryption says what to do", c.Data)
	}
	if c.Path == "" {
		return c, errors.New("init -key: there is no configuration file to name the key in; give one with -config")
	}
	file, err := (&session{old: c, language: language.Terminal()}).checkPath(file)
	if err != nil {
		return c, err
	}
	draft, err := draftConfig(c.Path, []setting{{"seal.key_file", "!!str", file}})
	if err != nil {
		return c, err
	}
	if err := draft.commit(); err != nil {
		return c, err
	}
	return c.Program.Load(c.Path)
}
