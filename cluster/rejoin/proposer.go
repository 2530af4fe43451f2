package rejoin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// Proposer serves a node that rejoins a site which was recovered without it. It proposes the commands from
// the node's old log and outbox, which the site may lack.
type Proposer struct {
	Address string // of one of the site's nodes
	Node    string // name of this node
	Peers   *forward.Client
	Store   *files.Store // the files that commands name
	Dial    filesync.Dial
	NewID   func() fusion.ID

	accepted int
	refused  []string
}

const (
	maxTries   = 30
	retryPause = time.Second
	maxAudited = 200 // lines that are audited; all are printed
)

// pushFiles copies the files that a command names to the site, if they are here and complete. A missing file
// doesn't hold the command back.
func (p *Proposer) pushFiles(ctx context.Context, cmd command.Command) error {
	names, _ := rulebook.Current.FilesOf(cmd) // a command that can't be read is refused when it is proposed
	for _, name := range names {
		if _, here := p.Store.Has(name); !here {
			continue
		}
		err := filesync.Push(ctx, p.Dial, filesync.Peer{Address: p.Address}, p.Store, name)
		switch fusion.FaultOf(err) {
		case fusion.CutOff, fusion.Busy, fusion.Full:
			return err
		}
	}
	return nil
}

// Propose proposes one command until it is answered. Repeating it is safe, because the request ID stays the
// same.
func (p *Proposer) Propose(ctx context.Context, cmd command.Command) error {
	data, err := command.Encode(cmd)
	if err != nil {
		return err
	}
	for try := 1; ; try++ {
		err := p.pushFiles(ctx, cmd)
		if err == nil {
			var res state.Result
			const anyNode = "" // whichever node of the site has that address
			if res, err = p.Peers.Route(ctx, anyNode, p.Address, data); err == nil {
				err = res.Err()
			}
		}
		f := fusion.FaultOf(err)
		temporary := f == fusion.CutOff || f == fusion.Busy || f == fusion.Full || f == fusion.Broken
		switch {
		case err == nil:
			p.accepted++
			return nil
		case !temporary:
			p.refused = append(p.refused, fmt.Sprintf("%s was refused: %v", describe(cmd), err))
			return nil
		case try == maxTries:
			return err
		case !jobs.Pause(ctx, retryPause):
			return ctx.Err()
		}
	}
}

// describe names a command so that an operator knows what to do again. It shows no field that may be a secret.
func describe(cmd command.Command) string {
	words := []string{cmp.Or(rulebook.Current.Action(cmd.Type), fmt.Sprint("command of type ", cmd.Type))}
	var fields map[any]any
	_ = command.UnmarshalLoose(cmd.Payload, &fields) // without them the action must do
	for _, name := range []string{"number", "name", "user", "unit", "group", "site", "node", "id", "revoked", "disabled"} {
		switch value := fields[name].(type) {
		case string:
			words = append(words, fmt.Sprintf("%s=%q", name, value))
		case []byte:
			words = append(words, fmt.Sprintf("%s=%x", name, value))
		case uint64, bool:
			words = append(words, fmt.Sprint(name, "=", value))
		}
	}
	return strings.Join(words, " ") + " by " + cmd.By
}

// Report prints and audits what became of this node's record.
func (p *Proposer) Report(ctx context.Context, s cluster.Salvage, out io.Writer) error {
	summary := fmt.Sprintf("%d commands proposed again (%d held), %d applied or known, %d refused, %d definitions and rights not taken",
		s.Commands, s.Held, p.accepted, len(p.refused), len(s.Skipped))
	lines := []string{summary}
	if s.LostFrom != 0 {
		lines = append(lines, fmt.Sprintf("log entries %d to %d are on this node's disk no more: what no other node has of them is lost", s.LostFrom, s.LostTo))
	}
	lines = append(lines, p.refused...)
	advice := "not taken, do it again if it is still wanted"
	if s.Whole { // earlier entries were read too, including some that the site has applied
		advice = "not taken; the site may have it already, so look before you do it again"
	}
	for _, cmd := range s.Skipped {
		lines = append(lines, fmt.Sprintf("%s: %s at %s", advice, describe(cmd),
			time.UnixMilli(cmd.At).Format(time.RFC3339)))
	}
	for i, line := range lines {
		if _, err := fmt.Fprintln(out, line); err != nil {
			return err
		}
		if i >= maxAudited {
			continue // the rest is only printed
		}
		if err := p.audit(ctx, line); err != nil {
			return err
		}
	}
	return nil
}

func (p *Proposer) audit(ctx context.Context, line string) error {
	now := time.Now().UnixMilli()
	a := state.Audit{By: "operator", Action: "node.rejoin", Target: p.Node, Result: "ok", From: p.Node, Detail: line}
	// A hybrid logical clock has the milliseconds above a 16-bit counter.
	cmd, err := command.New(command.AuditAdd, p.NewID(), uint64(now)<<16, now, "operator", a)
	if err != nil {
		return err
	}
	return p.Propose(ctx, cmd)
}
