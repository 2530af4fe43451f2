package terminal

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports/courier"
)

// fileCourier implements field.Courier: it exchanges files with the home site and those above it.
type fileCourier struct {
	terminal   *field.Terminal
	credential pki.Credential
	sites      *homeSite
}

// party returns this terminal's reader and writer of courier files.
func (c fileCourier) party() (courier.Party, error) {
	a, err := c.credential.Authority()
	home := c.terminal.Home()
	return courier.Party{Self: c.terminal.Unit().Terminal(), Authority: a, Key: func(from fusion.Site) (ed25519.PublicKey, error) {
		for _, above := range c.sites.outlook().Above {
			if above.Site == from {
				return above.Key[:], nil
			}
		}
		if from != home.Site {
			return nil, fmt.Errorf("it is of site %d, and not of this terminal's home or a site above", from)
		}
		return home.Key, nil
	}}, err
}

// Export implements field.Courier.
func (c fileCourier) Export(ctx context.Context, w io.Writer) (n int, err error) {
	p, err := c.party()
	if err != nil {
		return 0, err
	}
	out, err := p.Begin(w)
	if err == nil {
		home := c.terminal.Home()
		err = out.For(home.Site, home.Box) // Box is the public key that the file is encrypted to
	}
	if err == nil {
		err = c.terminal.Export(ctx, func(bundle []byte) error { n++; return out.Add(bundle) })
	}
	for _, above := range c.sites.outlook().Above { // whoever carries the file may find the home dead
		if err == nil && above.Box != (tree.Key{}) {
			if err = out.For(above.Site, above.Box[:]); err == nil {
				err = c.terminal.Export(ctx, out.Add)
			}
		}
	}
	if err == nil {
		err = out.Close()
	}
	return n, err
}

// Import implements field.Courier.
func (c fileCourier) Import(ctx context.Context, r io.Reader) (relay.Imported, error) {
	p, err := c.party()
	if err != nil {
		return relay.Imported{}, err
	}
	var recordErr error // any other error means that the file is bad
	p.Import = func(ctx context.Context, _ fusion.Site, bundles [][]byte) (got relay.Imported, err error) {
		got, recordErr = c.terminal.Import(ctx, bundles)
		return got, recordErr
	}
	total, _, err := p.Read(ctx, r)
	if err != nil && recordErr == nil {
		err = fusion.E(fusion.BadRequest, "bad_courier", "%v", err)
	}
	return total, err
}

// courierCommand asks the running terminal to write a file for its home site, or to read one that came from
// there.
func (p Program) courierCommand(ctx context.Context, args []string, out io.Writer) error {
	if len(args) == 0 {
		return fmt.Errorf("courier: %w", errUsage)
	}
	c, rest, err := p.parseCommand("courier", args[1:])
	if err != nil {
		return err
	}
	switch {
	case len(rest) == 1 && args[0] == "export":
		data, err := callAPIRaw(ctx, c, http.MethodGet, "/v1/courier", nil)
		if err != nil {
			return err
		}
		if err := osdir.WriteFile(filepath.Clean(rest[0]), data); err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "%s is written; it stays owed until the home site has acknowledged it, whichever way\n", rest[0])
		return err
	case len(rest) == 1 && args[0] == "import":
		data, err := os.ReadFile(rest[0])
		if err != nil {
			return err
		}
		reply, err := callAPIRaw(ctx, c, http.MethodPost, "/v1/courier", bytes.NewReader(data))
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "%s\n", reply)
		return err
	}
	return fmt.Errorf("courier export|import FILE: %w", errUsage)
}
