package commands

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports/capture"
)

func gatewayCaptureCommand() cmdline.Command {
	d := 10 * time.Minute
	return cmdline.Command{
		Name: "capture", Words: "NAME FILE",
		Summary: "Save what a device and this node say to each other into a new file, without PINs and passwords.",
		Example: "guantong gateway capture -for 30m beidou-1 beidou.jsonl",
		Flags:   []cmdline.Flag{cmdline.Duration(&d, "for DURATION", "how long, from 1s to 24h; by default 10m")},
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if err := capture.CheckTime(d); err != nil {
				return cmdline.Usagef("-for: %v", err)
			}
			conn, err := dialCapture(ctx, c, call.Words[0], d)
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			return saveCapture(bufio.NewReader(conn), call.Words[1], call.Out)
		}),
	}
}

// dialCapture closes only our half of the connection when ctx ends, so that the server still finishes the file.
func dialCapture(ctx context.Context, c config.Config, name string, d time.Duration) (net.Conn, error) {
	conn, err := controlapi.At(c.Data).Dial(context.WithoutCancel(ctx), fmt.Sprintf("capture %s %s", url.QueryEscape(name), d))
	if err != nil {
		return nil, err
	}
	_ = conn.SetDeadline(time.Now().Add(d + controlapi.Timeout)) // fails only for a closed connection
	context.AfterFunc(ctx, func() {
		_ = conn.(*net.UnixConn).CloseWrite()
		_ = conn.SetDeadline(time.Now().Add(5 * time.Second))
	})
	return conn, nil
}

// saveCapture creates the file only when the server has begun.
func saveCapture(server *bufio.Reader, file string, out io.Writer) error {
	header, err := server.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("read the server's answer: %w", err)
	}
	if refusal := (controlapi.Reply{}); json.Unmarshal(header, &refusal) == nil && refusal.Error != "" {
		return errors.New(refusal.Error)
	}
	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintln(out, "Capturing: use the device now. Ctrl-C ends the capture and keeps the file.")
	last, counts, err := copyEvents(f, header, server)
	if err := errors.Join(err, osdir.Close(f)); err != nil {
		return fmt.Errorf("%s is incomplete: %w", file, err)
	}
	_, err = fmt.Fprintf(out, "Saved %s (%s): %d pieces from the device, %d to it, %d lost.\n"+
		"It has people's texts, numbers, places and speech. Check it before you pass it on.\n",
		file, last.End, counts[capture.Device], counts[capture.Server], last.Lost)
	return err
}

// copyEvents writes only whole lines, so that an interrupted file can still be read.
func copyEvents(f io.Writer, header []byte, server *bufio.Reader) (last capture.Event, counts map[capture.Side]int, err error) {
	counts = make(map[capture.Side]int)
	for line := header; ; {
		if _, err := f.Write(line); err != nil || last.End != "" {
			return last, counts, err
		}
		if line, err = server.ReadBytes('\n'); err != nil {
			return last, counts, fmt.Errorf("the server has gone: %w", err)
		}
		last = capture.Event{}
		if err := json.Unmarshal(line, &last); err != nil {
			return last, counts, err
		}
		counts[last.From]++
	}
}
