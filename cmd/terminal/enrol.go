package terminal

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// The files of a terminal's directory, beside record/.
const (
	identityFile = "identity.json"
	tokenFile    = "api-token"
)

// identity identifies this terminal.
type identity struct {
	Incarnation uint64         `json:"incarnation"`
	Credential  pki.Credential `json:"credential"`
}

var errNotEnrolled = errors.New("this terminal is not enrolled: guantong field enrol UNIT FILE at its home site, then guantong-field enrol FILE here")

// enrolCommand stores a credential, once. The random part of the incarnation is chosen here, so that two
// machines with the same credential count as different senders, and neither's ops are lost.
func (p Program) enrolCommand(args []string, out io.Writer) error {
	c, rest, err := p.parseCommand("enrol", args)
	if err != nil {
		return err
	}
	if len(rest) != 1 {
		return fmt.Errorf("enrol FILE: %w", errUsage)
	}
	data, err := os.ReadFile(rest[0])
	if err != nil {
		return err
	}
	credential, err := pki.ReadCredential(data)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(c.Data)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		// The store would bring the earlier unit's record back from record.journal or record.1.
		if name := e.Name(); name == identityFile || name == "record" || strings.HasPrefix(name, "record.") {
			return fmt.Errorf("%s is a terminal's already (it has %s); a credential goes with an empty directory",
				c.Data, name)
		}
	}
	var random [4]byte
	_, _ = rand.Read(random[:]) // never fails
	// The incarnation has the credential's counter in its upper 32 bits; NextIncarnation adds 1 to them.
	id := identity{Credential: credential,
		Incarnation: state.NextIncarnation(uint64(credential.Counter-1)<<32, binary.BigEndian.Uint32(random[:]))}
	if data, err = json.Marshal(id); err != nil {
		return err
	}
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		return err
	}
	v, err := c.vault()
	if err != nil {
		return err
	}
	if err := v.WriteFile(filepath.Join(c.Data, identityFile), data); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "terminal %s %s, incarnation %s; delete %s now\n", credential.Unit, credential.Name, state.IncarnationText(id.Incarnation), rest[0])
	return err
}

// vault opens the terminal's sealed directory. If the key is wrong, it changes nothing.
func (c config) vault() (sealed.Vault, error) {
	key, err := sealed.Key(c.KeyFile, os.Getenv(sealed.KeyVariable))
	if err != nil {
		return sealed.Vault{}, fmt.Errorf("key_file: %w", err)
	}
	v, err := sealed.OpenVault(c.Data, key, rand.Reader, logFile)
	switch {
	case errors.Is(err, sealed.ErrReadable):
		err = fmt.Errorf("%s: %w. Take the key away, or enrol the terminal anew into an empty directory", c.Data, err)
	case err != nil:
		err = fmt.Errorf("%s: %w", c.Data, err)
	}
	return v, err
}

func readIdentity(dir string, v sealed.Vault) (id identity, err error) {
	data, err := v.ReadFile(filepath.Join(dir, identityFile))
	if errors.Is(err, fs.ErrNotExist) {
		return id, errNotEnrolled
	}
	if err != nil {
		return id, err
	}
	if err := json.Unmarshal(data, &id); err != nil {
		return id, fmt.Errorf("read %s: %w", identityFile, err)
	}
	// Encode the credential again, so that ReadCredential validates it.
	data, err = json.Marshal(id.Credential)
	if err == nil {
		id.Credential, err = pki.ReadCredential(data)
	}
	return id, err
}

// apiToken returns the token that callers of the API must show. It is created at the first start.
func apiToken(dir string) (string, error) {
	name := filepath.Join(dir, tokenFile)
	data, err := os.ReadFile(name)
	if err == nil && len(data) >= 32 {
		return string(data), nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	var b [24]byte
	_, _ = rand.Read(b[:]) // never fails
	text := hex.EncodeToString(b[:])
	return text, osdir.WriteFile(name, []byte(text))
}
