package repair

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ReplaceCACommand declares "ca replace".
func ReplaceCACommand() cmdline.Command {
	var force bool
	return cmdline.Command{
		Name: "replace", Summary: "Give the site new keys after a server was stolen, with all nodes stopped.",
		Example: "guantong ca replace -force",
		Flags: []cmdline.Flag{cmdline.Bool(&force, "force",
			"required: all nodes, sites and devices will be enrolled again")},
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if !force {
				return cmdline.Usagef("all other nodes, sites, field terminals and smartphones must be enrolled " +
					`again afterwards. Read "A stolen server" in the manual, and say -force`)
			}
			return call.Print(replaceCA(ctx, c, call.Out))
		}),
	}
}

func replaceCA(ctx context.Context, c config.Config, out io.Writer) (string, error) {
	err := withStoppedSite(c, func(d *datadir.Dir) error {
		if err := beginReplacement(ctx, d); err != nil {
			return err
		}
		return replaceKeys(ctx, d, out)
	})
	if err != nil {
		return "", err
	}
	fingerprints, err := datadir.Fingerprints(c)
	return fingerprints + "\n" + replaceNote, err
}

const replaceNote = `The site has a new CA, and this node is its only one.
All log-ins, smartphones, Mumble and TAK apps, invitations and links of large screens have ended.
1. Start this node. Join the others again, each with an empty data directory.
   Run "guantong ca limit", with -narrow and further names if you had used them.
2. Have this site cut out at its neighbours, if it isn't yet, and enrol it again. Enrol the field terminals again.
3. On each device, remove the old CA and install the new one. Invite the smartphones again.
4. Change all passwords, and the secrets in the configuration.
The manual's page "A stolen server" has the details.`

// beginReplacement makes this node the whole site, unless an interrupted run has done so.
func beginReplacement(ctx context.Context, d *datadir.Dir) error {
	const name = "guantong ca replace -force"
	if pending, err := d.Unfinished(); err == nil && pending != nil && pending.Command == name {
		return d.OpenForRepair()
	}
	if _, err := recoverSite(ctx, d); err != nil {
		return err
	}
	return d.SetUnfinished(datadir.UnfinishedRepair{Command: name})
}

func replaceKeys(ctx context.Context, d *datadir.Dir, out io.Writer) (err error) {
	if d.Authority, err = d.NewAuthority(d.KeyFile("ca.pem"), d.KeyFile("ca.key")); err != nil {
		return err
	}
	for _, file := range []string{"sessions.json", "acme.json", datadir.BackupKeyFile} {
		if err := os.RemoveAll(d.KeyFile(file)); err != nil {
			return err
		}
	}
	if d.Record, err = cluster.Open(ctx, d.RecordConfig()); err != nil {
		return err
	}
	// The secrets of these objects can be computed from the old CA's key.
	if err := errors.Join(
		revokeAll(ctx, d, command.MumbleRevoke, (*state.View).MumbleDevices,
			func(x state.MumbleDevice) (fusion.ID, state.Millis) { return x.ID, 0 }),
		revokeAll(ctx, d, command.TAKRevoke, (*state.View).TAKDevices,
			func(x state.TAKDevice) (fusion.ID, state.Millis) { return x.ID, 0 }),
		revokeAll(ctx, d, command.StreamKeyRevoke, (*state.View).StreamKeys,
			func(x state.StreamKey) (fusion.ID, state.Millis) { return x.ID, 0 }),
		revokeAll(ctx, d, command.PhoneRevoke, (*state.View).EnrolledPhones,
			func(x state.EnrolledPhone) (fusion.ID, state.Millis) { return x.ID, x.Revoked }),
		revokeAll(ctx, d, command.PhoneInviteEnd, (*state.View).PhoneInvitations,
			func(x state.PhoneInvitation) (fusion.ID, state.Millis) { return x.ID, x.Revoked }),
		revokeAll(ctx, d, command.SituationLinkRevoke, (*state.View).SituationLinks,
			func(x state.SituationLink) (fusion.ID, state.Millis) { return x.ID, x.Revoked }),
	); err != nil {
		return err
	}
	if err := d.AddFirstLimitedCA(ctx); err != nil {
		return err
	}
	if err := d.HandOutBackupKey(out); err != nil {
		return err
	}
	return d.MarkFinished()
}

func revokeAll[T any](ctx context.Context, d *datadir.Dir, revoke command.Type, list func(*state.View) ([]T, error),
	describe func(T) (id fusion.ID, revoked state.Millis)) error {
	all, err := state.Look(d.Record, list)
	for _, x := range all {
		if id, revoked := describe(x); revoked == 0 && err == nil {
			err = d.WriteAsOperator(ctx, revoke, state.IDKey{ID: id})
		}
	}
	return err
}
