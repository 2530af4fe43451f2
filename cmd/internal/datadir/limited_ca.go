package datadir

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/trustpage"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// LimitedCAFile is a copy of the record's newest limited CA, for people and for a stopped server's commands.
const LimitedCAFile = "limited-ca.pem"

// OpenSSLCAFile is the same CA with its bridge.
const OpenSSLCAFile = "limited-ca-openssl.pem"

// ReadCA returns the text of a certificate among the keys.
func ReadCA(c config.Config, file string) (string, error) {
	text, err := os.ReadFile(filepath.Join(c.Data, "keys", file))
	return string(text), err
}

// Limits returns limits for the wanted names, this node's, and the hosts of other consoles.
func Limits(c config.Config, wanted, consoleURLs []string) (pki.Limits, error) {
	limits := pki.NewLimits()
	for _, name := range wanted {
		if err := limits.Add(name); err != nil {
			return limits, err
		}
	}
	found := slices.Concat(ServerNames(c), ConsoleHosts(c))
	for _, console := range consoleURLs {
		found = append(found, HostOfURL(console))
	}
	slices.Sort(found) // so that all nodes come to the same limits
	for _, name := range found {
		_ = limits.Add(name) // leaves out a name that is too wide; the status says so if it is needed
	}
	return limits, nil
}

// AddFirstLimitedCA limits a CA that was just made.
func (d *Dir) AddFirstLimitedCA(ctx context.Context) error {
	limits, err := Limits(d.Config, pki.PrivateNetworks(), nil)
	if err == nil {
		_, err = d.AddLimitedCA(ctx, limits)
	}
	if err != nil {
		return fmt.Errorf("make the limited CA: %w", err)
	}
	return nil
}

// AddLimitedCA makes a limited CA, and records it.
func (d *Dir) AddLimitedCA(ctx context.Context, limits pki.Limits) (pki.LimitedCA, error) {
	ca, err := d.Authority.Limit(limits)
	if err != nil {
		return ca, err
	}
	name := fmt.Sprintf("SHA-256 %.8X", sha256.Sum256(ca.Root.Raw))
	err = d.WriteAsOperator(ctx, command.LimitedCAAdd,
		state.LimitedCA{Name: name, Root: ca.Root.Raw, Bridge: ca.Bridge.Raw})
	if err == nil {
		d.SaveLimitedCA(ca)
	}
	return ca, err
}

// SaveLimitedCA writes LimitedCAFile and OpenSSLCAFile.
func (d *Dir) SaveLimitedCA(ca pki.LimitedCA) {
	for file, text := range map[string][]byte{LimitedCAFile: ca.PEM(), OpenSSLCAFile: ca.PEMWithBridge()} {
		if saved, _ := ReadCA(d.Config, file); saved == string(text) {
			continue
		}
		if err := osdir.WriteFile(d.KeyFile(file), text); err != nil {
			d.Log.Warn(`"guantong ca" doesn't know the newest limited CA; the certificate page has it`, "error", err)
		}
	}
}

// Fingerprints describes the site's CA, and then the limited one, if there is one. Scripts take the first lines
// for those of the certificate that "guantong ca" prints.
func Fingerprints(c config.Config) (string, error) {
	var parts []string
	for _, file := range []string{"ca.pem", LimitedCAFile} {
		text, err := ReadCA(c, file)
		if file == LimitedCAFile && errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return "", err
		}
		ca, err := pki.ParseCertificate([]byte(text))
		if err != nil {
			return "", fmt.Errorf("read %s: %w", file, err)
		}
		parts = append(parts, trustpage.Describe(ca))
	}
	return strings.Join(parts, "\n"), nil
}
