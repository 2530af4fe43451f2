package repair

import (
	"context"
	"fmt"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/state"
)

const recoveredNote = `This node is the site now: incarnation %s. It has all log entries up to %d; ` +
	`what others had beyond that comes when they rejoin.
The other nodes are not let in any more. Start this one (%s), make a token for each (guantong token%s), ` +
	`and on each:
guantong rejoin -join TOKEN@HOST:7400, or with an empty data directory guantong serve -join TOKEN@HOST:7400.`

// RecoverCommand declares "recover".
func RecoverCommand() cmdline.Command {
	var force bool
	return cmdline.Command{
		Name: "recover", Summary: "Make this stopped node the whole site, if the others are lost for good.",
		Example: "guantong recover -force",
		Flags: []cmdline.Flag{cmdline.Bool(&force, "force",
			"required: the other nodes won't come back, or only to rejoin")},
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if !force {
				return cmdline.Usagef("data that only the other nodes have will be missing until they rejoin, and they " +
					"stop serving when they meet this node. Add -force if they won't come back")
			}
			var done datadir.UnfinishedRepair
			err := withStoppedSite(c, func(d *datadir.Dir) (err error) {
				done, err = recoverSite(ctx, d)
				return err
			})
			return call.Print(fmt.Sprintf(recoveredNote, state.IncarnationText(done.Incarnation), done.Index,
				call.HowToStart(), call.Options()), err)
		}),
	}
}

// RecoverAlone makes a site's only node a new incarnation after it has lost its log.
func RecoverAlone(ctx context.Context, c config.Config) error {
	return withStoppedSite(c, func(d *datadir.Dir) error {
		_, err := recoverSite(ctx, d)
		return err
	})
}

func recoverSite(ctx context.Context, d *datadir.Dir) (repair datadir.UnfinishedRepair, err error) {
	if err := d.OpenForRepair(); err != nil {
		return repair, err
	}
	// A node is fenced (shut out) if another node was recovered without it. That node may come back, so we
	// need a higher incarnation than it has. Each recovery counts up by only one, so several may be needed.
	// The loop always runs once, because repair.Incarnation starts at 0.
	fence := d.LastFence()
	for err == nil && fence.AppliesTo(repair.Incarnation) {
		repair, err = recoverOnce(ctx, d)
	}
	return repair, err
}

// recoverOnce begins the next incarnation. It saves its progress after each step.
func recoverOnce(ctx context.Context, d *datadir.Dir) (repair datadir.UnfinishedRepair, err error) {
	const name = "guantong recover -force"
	if repair, err = resumeRepair(d, name); err != nil {
		return repair, err
	}
	if repair.Incarnation == 0 { // there is no interrupted run to continue
		if err := refuseLivingSite(ctx, d); err != nil {
			return repair, err
		}
		repair = datadir.UnfinishedRepair{Command: name, ID: newID()}
		if repair.Before, err = d.Incarnation(); err != nil {
			return repair, err
		}
		repair.Incarnation = state.RecoveredIncarnation(repair.Before, datadir.RandomBits())
		if err := d.SetUnfinished(repair); err != nil {
			return repair, err
		}
	}
	if repair.Index == 0 { // the Raft log hasn't been made this node's alone yet
		point, err := cluster.Refound(ctx, d.RecordConfig())
		if err != nil {
			return repair, err
		}
		repair.Index, repair.Term = point.Index, point.Term
		if err := d.SetUnfinished(repair); err != nil {
			return repair, err
		}
	}
	recovery := state.Recovery{Kind: state.Recovered, Index: repair.Index, Term: repair.Term}
	if _, err := beginIncarnation(ctx, d, repair, recovery); err != nil {
		return repair, err
	}
	// If another recovery must follow, fence this incarnation too, so that it can't serve after a crash.
	if fence := d.LastFence(); fence.AppliesTo(repair.Incarnation) {
		fence.Own = repair.Incarnation
		if err := d.SaveFence(fence); err != nil {
			return repair, err
		}
	}
	return repair, d.MarkFinished()
}
