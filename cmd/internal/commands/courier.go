package commands

import (
	"context"
	"errors"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/transports/courier"
)

func courierCommand() cmdline.Command {
	return cmdline.Command{Name: "courier", Summary: "Carry messages to other sites by hand (离线摆渡).",
		Commands: []cmdline.Command{{
			Name: "export", Words: "FILE [SITE ...]",
			Summary: "Write what waits for other sites into an encrypted file.",
			Example: "guantong courier export /mnt/stick/out.gtc 42", Run: carry("export"),
		}, {
			Name: "import", Words: "FILE", Summary: "Import such a file. A second import changes nothing.",
			Example: "guantong courier import /mnt/stick/out.gtc", Run: carry("import"),
		}, {
			Name: "show", Words: "FILE", Summary: "Show such a file's sender, recipients, time and size.",
			Example: "guantong courier show /mnt/stick/out.gtc",
			Run: func(_ context.Context, call cmdline.Call) error {
				return courier.Describe(call.Words[0], call.Out)
			},
		}}}
}

// carry returns an action that has the running server write or read a file.
func carry(action string) cmdline.Action {
	return cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
		path, err := filepath.Abs(call.Words[0])
		if err != nil {
			return err
		}
		if strings.ContainsAny(path, " \t\n") {
			return cmdline.Usagef("%q has blanks: name a path without them", path)
		}
		if _, _, ownedByOther := datadir.Owner(c); ownedByOther && action == "export" {
			return call.Print(exportAsRoot(ctx, c, path, call.Words[1:]))
		}
		return call.Print(askCourier(ctx, c, action, path, call.Words[1:]))
	})
}

func askCourier(ctx context.Context, c config.Config, action, path string, words []string) (string, error) {
	server := controlapi.At(c.Data).Within(controlapi.CourierTimeout)
	return server.Request(ctx, append([]string{"courier", action, path}, words...)...)
}

// exportAsRoot writes a file where only root may write, such as on a stick that root mounted. The server
// runs as another user, so it writes into a pipe, and this process copies that to the file.
func exportAsRoot(ctx context.Context, c config.Config, path string, sites []string) (text string, err error) {
	f, err := controlapi.CreateFile(ctx, path)
	if err != nil {
		return "", err
	}
	pipe, closePipe, err := controlapi.PipeTo(c, f, filepath.Base(path))
	if err == nil {
		text, err = askCourier(ctx, c, "export-within", pipe, append([]string{strconv.FormatInt(f.Room(), 10)}, sites...))
		err = errors.Join(err, closePipe())
	}
	if err == nil {
		err = f.Commit()
	}
	if err != nil {
		return "", errors.Join(err, f.Discard())
	}
	return strings.Replace(text, pipe, path, 1), f.Close()
}
