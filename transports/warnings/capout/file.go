package capout

import (
	"bytes"
	"context"
	"log/slog"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
)

const capType = "application/cap+xml"

// Deps are what the gateways of this package need.
type Deps struct {
	Site     string // the site's name
	Warnings Warnings
	Admits   notify.Admits
	Log      *slog.Logger
}

// file returns a message as CAP. A real warning that arrived signed is passed on as it came, which keeps the
// signature valid. An exercise is always written anew, since its texts have been marked as an exercise.
func (d Deps) file(ctx context.Context, w warning.Warning) ([]byte, error) {
	if w.Status == warning.Actual {
		signed, err := d.Warnings.Signed(ctx, w)
		if err != nil {
			d.Log.WarnContext(ctx, "a warning leaves without the signature that it may have had", "error", err)
		} else if isPlainCAP(signed) {
			return signed, nil
		}
	}
	file, _, err := capxml.Write(w)
	return file, err
}

// isPlainCAP reports whether a file is one message of CAP 1.2, without an archive or a wrapper.
func isPlainCAP(file []byte) bool {
	const zipMagic = "PK"
	messages, err := capxml.Read(file)
	return err == nil && !bytes.HasPrefix(file, []byte(zipMagic)) && messages[0].Warning.Original.Format == "CAP 1.2"
}
