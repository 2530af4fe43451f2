package datadir

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// BackupKeyFile holds the site's backup key, among the keys. It exists only after a person was shown the key.
const BackupKeyFile = "backup.key"

// A backup key ends with a checksum, since a damaged key would make backups that nobody can open.
const backupKeyRandom, backupKeyChecksum = 28, 4 // octets

var errBackupKeyDamaged = errors.New("the backup key is damaged: make a new one with guantong backup key")

func withChecksum(random []byte) []byte {
	sum := sha256.Sum256(random)
	return slices.Concat(random, sum[:backupKeyChecksum])
}

// BackupKey returns the site's backup key, or nil if none was handed out.
func (d *Dir) BackupKey() ([]byte, error) {
	text, err := d.Vault.ReadFile(d.KeyFile(BackupKeyFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	key, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || len(key) < backupKeyRandom || !bytes.Equal(key, withChecksum(key[:backupKeyRandom])) {
		return nil, errBackupKeyDamaged
	}
	return key, nil
}

// SaveBackupKey stores a key that a person has been shown, here or at another node.
func (d *Dir) SaveBackupKey(key []byte) error {
	file := d.KeyFile(BackupKeyFile)
	if err := d.Vault.WriteFile(file, fmt.Appendf(nil, "%x\n", key)); err != nil {
		return err
	}
	if uid, gid, ownedByOther := Owner(d.Config); ownedByOther {
		return os.Lchown(file, uid, gid)
	}
	return nil
}

// HandOutBackupKey shows the key that a restore needs, and makes it if there is none.
// Where other nodes may have one, use controlapi.HandOutBackupKey.
func (d *Dir) HandOutBackupKey(out io.Writer) error {
	if name := d.operatorsBackupKey(); name != "" {
		_, err := fmt.Fprintf(out, "Backups are encrypted with the key of %s. Keep a copy away from this server.\n"+
			"备份用 %[1]s 的密钥加密，请另存一份，不要放在本机。\n", name)
		return err
	}
	key, err := d.BackupKey()
	if err != nil && !errors.Is(err, errBackupKeyDamaged) {
		return err
	}
	if key != nil {
		return showBackupKey(out, key)
	}
	random := make([]byte, backupKeyRandom)
	_, _ = rand.Read(random) // it never fails
	key = withChecksum(random)
	if err := showBackupKey(out, key); err != nil { // first, so that no backup gets a key that nobody has seen
		return err
	}
	if err := d.SaveBackupKey(key); err != nil {
		return fmt.Errorf("%w; the key that was shown does not count", err)
	}
	return nil
}

// LacksBackupKey reports whether this node has no key for its backups, as after an upgrade from release 0.4.
func (d *Dir) LacksBackupKey() bool {
	key, err := d.BackupKey()
	return key == nil && err == nil && d.operatorsBackupKey() == ""
}

// WouldMakeBackupKey reports whether HandOutBackupKey would make a key, since this node's is missing or damaged.
func (d *Dir) WouldMakeBackupKey() bool {
	_, err := d.BackupKey()
	return d.LacksBackupKey() || errors.Is(err, errBackupKeyDamaged) && d.operatorsBackupKey() == ""
}

// operatorsBackupKey names the setting whose key encrypts this node's backups instead of the site's key, if any.
func (d *Dir) operatorsBackupKey() string {
	if d.Config.Backup.KeyFile != "" {
		return "backup.key_file"
	}
	if _, err := os.Stat(filepath.Join(d.Config.Data, sealed.VaultFile)); err == nil {
		return "seal.key_file"
	}
	return ""
}

// FormatBackupKey returns a key as people write it down.
func FormatBackupKey(key []byte) string {
	var groups []string
	for group := range slices.Chunk(key, 4) {
		groups = append(groups, hex.EncodeToString(group))
	}
	return strings.Join(groups, "-")
}

func showBackupKey(out io.Writer, key []byte) error {
	_, err := fmt.Fprintf(out, `
  Backups that leave this disk are encrypted with this key. Write it down, and keep it apart from the
  server and its backups. Without it, a lost server can't be restored.
  存到其他硬盘、U 盘或网络上的备份用此密钥加密。请抄录，与服务器和备份分开保管；没有它就无法恢复。

    %s

`, FormatBackupKey(key))
	return err
}
