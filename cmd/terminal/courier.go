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
func (c fileCourier) Export(ctx context.Context, w io.Writer, room int64) (n int, err error) {
	p, err := c.party()
	if err != nil {
		return 0, err
	}
	home := c.terminal.Home()
	boxes := map[fusion.Site][]byte{home.Site: home.Box} // the public keys that the file is encrypted to
	for _, above := range c.sites.outlook().Above {      // whoever carries the file may find the home dead
		if above.Box != (tree.Key{}) {
			boxes[above.Site] = above.Box[:]
		}
	}
	out, err := p.Begin(w)
	if err != nil {
		return 0, err
	}
	for reader, box := range boxes {
		if err := out.For(reader, box); err != nil {
			return 0, err
		}
		n = 0
		add := courier.Portion(room, len(boxes), func(bundle []byte) error { n++; return out.Add(bundle) })
		if err := c.terminal.Export(ctx, add); err != nil {
			return 0, err
		}
	}
	if n == 0 { // there is always an acknowledgement
		return 0, errStickFull
	}
	return n, out.Close()
}

var errStickFull = fusion.E(fusion.Full, "disk_full", "nothing was written: the stick is full")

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
		path := filepath.Clean(rest[0])
		summary, err := exportTo(ctx, c, path, osdir.Room(filepath.Dir(path)))
		if err == nil {
			_, err = fmt.Fprintln(out, summary)
		}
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

// exportTo writes a file of at most room octets, and returns lines for people.
func exportTo(ctx context.Context, c config, path string, room int64) (summary string, _ error) {
	data, err := callAPIRaw(ctx, c, http.MethodGet, "/v1/courier", nil)
	if needed := int64(len(data)); needed > room {
		summary = courier.TooSmall("photos first, and then the least urgent messages", needed, room)
		data, err = callAPIRaw(ctx, c, http.MethodGet, fmt.Sprint("/v1/courier?room=", room), nil)
	}
	if err == nil {
		err = osdir.WriteFile(path, data)
	}
	return summary + path + " is written; it stays owed until the home site has acknowledged it, whichever way", err
}
