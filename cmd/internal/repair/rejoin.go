package repair

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// A rejoin has three steps: get a grant (the site's answer to the token, with a new certificate), resubmit
// the salvage (commands that only this node may have), and replace the record.

const rejoinCommandName = "guantong rejoin"

// RejoinCommand declares "rejoin".
func RejoinCommand() cmdline.Command {
	var invitation string
	return cmdline.Command{
		Name: "rejoin", Summary: "Bring back a stopped node after a recovery or its removal, with the data that only it has.",
		Example: "guantong rejoin -join TOKEN@192.0.2.11:7400",
		Flags: []cmdline.Flag{
			cmdline.String(&invitation, "join TOKEN@HOST:7400", `required: what "guantong token" prints at the site`),
		},
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if invitation == "" {
				return cmdline.Usagef("it needs -join TOKEN@HOST:7400")
			}
			d := datadir.New(c, nil)
			return errors.Join(rejoinSite(ctx, d, invitation, call.Out), d.Close())
		}),
	}
}

func rejoinSite(ctx context.Context, d *datadir.Dir, invitation string, out io.Writer) error {
	if _, err := os.Stat(filepath.Join(d.Config.Data, "record")); err != nil {
		// An interrupted rejoin may have deleted the record already.
		if repair, readErr := d.Unfinished(); readErr != nil || repair == nil {
			return fmt.Errorf("no site in %s: a new node joins by guantong serve -join: %w", d.Config.Data, err)
		}
	}
	if err := d.OpenForRepair(); err != nil {
		return err
	}
	repair, err := resumeRepair(d, rejoinCommandName)
	if err != nil {
		return err
	}
	if d.Authority, err = d.OpenAuthority(); err != nil {
		return err
	}
	if repair.Grant == nil { // the token works only once, so the grant is saved for a second run
		g, address, err := requestRejoin(ctx, d, invitation)
		if err != nil {
			return err
		}
		repair = datadir.UnfinishedRepair{Command: rejoinCommandName, From: address,
			Incarnation: g.Incarnation, Grant: &g}
		if err := d.SetUnfinished(repair); err != nil {
			return err
		}
	}
	if !repair.Done { // the salvage hasn't been resubmitted yet
		if err := proposeSalvage(ctx, d, *repair.Grant, repair.From, out); err != nil {
			return err
		}
		repair.Done = true
		if err := d.SetUnfinished(repair); err != nil {
			return err
		}
	}
	return replaceRecord(d, *repair.Grant, repair.From)
}

// replaceRecord deletes this node's record and makes it a node of the present site. Its files stay, because
// they are named by the hash of their content.
func replaceRecord(d *datadir.Dir, g member.Grant, address string) error {
	joinInfo, err := json.Marshal(map[string]any{"site": g.Site, "name": g.SiteName, "realm": g.Realm, "by": address})
	if err != nil {
		return err
	}
	for _, step := range []func() error{
		func() error { return os.RemoveAll(filepath.Join(d.Config.Data, "record")) },
		func() error { return osdir.WriteFile(d.KeyFile("node.pem"), g.Chain) },
		func() error { return d.SetIncarnation(g.Incarnation) },
		func() error { return osdir.WriteFile(d.KeyFile(datadir.JoinedFile), joinInfo) },
		func() error { return d.MarkFinished() },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
