package peer

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

//go:embed whip.py
var whipScript string

// Outsider is the result of a WHIP sender or a WHEP viewer made with GStreamer.
type Outsider struct {
	Pictures, Width int
	Heard           int // ms of the sender's tone
	Offer, End      int // HTTP status of the offer and of the end
	Location, Error string
}

// RunOutsider runs a sender (kind "whip") or viewer ("whep") against a URL until a context ends, or until a
// viewer has seen and heard enough. It needs the Debian packages gir1.2-gst-plugins-bad-1.0,
// gstreamer1.0-nice and those of RTSPCamera.
func RunOutsider(ctx, until context.Context, kind, url, token string) (o Outsider, err error) {
	cmd := exec.CommandContext(ctx, "/usr/bin/python3", "-c", whipScript, kind, url, token)
	in, err := cmd.StdinPipe()
	if err != nil {
		return o, err
	}
	// When until ends, the script's input is closed: it then prints its result and exits. ctx kills it.
	defer context.AfterFunc(until, func() { _ = in.Close() })()
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, &o)
	}
	errText := stderr.String()
	o.Error += errText[:min(len(errText), 2000)]
	if err != nil {
		return o, fmt.Errorf("peer: %s: %w: %s", kind, err, o.Error)
	}
	if o.Error != "" && o.Pictures == 0 {
		err = errors.New("peer: " + kind + ": " + o.Error)
	}
	return o, err
}
