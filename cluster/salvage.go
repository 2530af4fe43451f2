package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Salvage describes the commands on a fenced node's disk that its site may lack. A node is fenced when its site
// was recovered without it.
type Salvage struct {
	First, Last uint64            // first and last entry of its log; 0 if it is empty
	Commands    int               // passed to the callback; a batch that is taken apart counts by its commands
	Skipped     []command.Command // not proposed again, as they depend on the current state (apply.Defining)
	Held        int               // of Commands, those from its outbox
	// LostFrom and LostTo are entries that the state has applied but the log no longer holds, so they can't
	// be proposed again; 0 if none.
	LostFrom, LostTo uint64
	// Whole says that the log was read from before the recovery point (see salvageStart). The site may then
	// have applied most of Skipped already.
	Whole bool
}

// Limits of the list of commands that are not proposed again.
const (
	maxSkipped        = 10_000
	maxSkippedPayload = 4 << 10 // octets
)

// ReadSalvage reads the directory of a stopped, fenced node. It passes each command that has to be proposed
// again to a callback: those of its log after the point where its site went on, then those of its outbox. If
// the logs differ at that point, it passes earlier ones too, because the site ignores what it has.
func ReadSalvage(ctx context.Context, cfg Config, after Point, visit func(command.Command) error) (Salvage, error) {
	var s Salvage
	n, closeAll, err := openOffline(cfg)
	if err != nil {
		return s, fmt.Errorf("salvage: %w", err)
	}
	err = n.salvage(ctx, after, &s, visit)
	if err := errors.Join(err, closeAll()); err != nil {
		return s, fmt.Errorf("salvage: %w", err)
	}
	if err := salvageOutbox(cfg, &s, visit); err != nil {
		return s, fmt.Errorf("salvage the outbox: %w", err)
	}
	return s, nil
}

// ReadOutbox is ReadSalvage for a node that was only removed. Its site has all that its log has committed.
func ReadOutbox(cfg Config, visit func(command.Command) error) (s Salvage, _ error) {
	err := salvageOutbox(cfg, &s, visit)
	return s, err
}

func (n *Node) salvage(ctx context.Context, after Point, s *Salvage, visit func(command.Command) error) (err error) {
	if s.First, err = n.raftlog.FirstIndex(); err != nil {
		return err
	}
	if s.Last, err = n.raftlog.LastIndex(); err != nil {
		return err
	}
	from := salvageStart(s.First, s.Last, after.Index)
	s.Whole = !n.logMatchesAt(after, s)
	if !s.Whole {
		from = after.Index + 1
	}
	applied := n.fsm.Applied()
	// Entries after the recovery point are lost if the log begins later, or is empty although the state has
	// applied them.
	logEmpty := s.Last == 0
	if s.First > after.Index+1 || (logEmpty && applied > after.Index) {
		s.LostFrom, s.LostTo = after.Index+1, s.First-1
		if logEmpty {
			s.LostTo = applied
		}
	}
	for i := from; i != 0 && i <= s.Last; i++ { // an empty log begins at 0
		if err := ctx.Err(); err != nil {
			return err
		}
		var entry raft.Log
		if err := n.raftlog.GetLog(i, &entry); err != nil {
			return fmt.Errorf("log entry %d: %w", i, err)
		}
		if entry.Type != raft.LogCommand {
			continue
		}
		cmd, err := command.Decode(entry.Data)
		if err != nil {
			return fmt.Errorf("log entry %d: %w", i, err)
		}
		if err := s.add(cmd, visit); err != nil {
			return err
		}
	}
	return nil
}

// salvageReach is how far before the recovery point two logs are taken to differ at most. They differ only in
// entries that one of them never committed, and a leader has at most Config.MaxPending of those.
const salvageReach = 2 * trailingEntries

// salvageStart returns the first entry to propose again from a log that lacks the site's entry at the recovery
// point. The whole log may have millions of entries.
func salvageStart(first, last, point uint64) uint64 {
	end := min(last, point)
	return max(first, end-min(end, salvageReach))
}

// logMatchesAt reports whether the log has the site's entry at a point. If so, all earlier entries match too.
func (n *Node) logMatchesAt(at Point, s *Salvage) bool {
	if at.Index < s.First || at.Index > s.Last {
		return false
	}
	var entry raft.Log
	return n.raftlog.GetLog(at.Index, &entry) == nil && entry.Term == at.Term
}

func (s *Salvage) add(cmd command.Command, visit func(command.Command) error) error {
	switch class := rulebook.Current.ClassOf(cmd); {
	case class.IsKept():
		s.Commands++
		cmd.Flags |= command.HandedIn
		return visit(cmd)
	case cmd.Type == command.Batch:
		var b state.BatchChange
		if err := command.Unmarshal(cmd.Payload, &b); err != nil {
			return fmt.Errorf("batch %s: %w", cmd.ID, err)
		}
		for _, inner := range b.Commands {
			if inner.Type == command.Batch {
				continue // a batch within a batch is never applied
			}
			if err := s.add(inner, visit); err != nil {
				return err
			}
		}
		return nil
	case class == apply.Defining && len(s.Skipped) < maxSkipped:
		if len(cmd.Payload) > maxSkippedPayload {
			cmd.Payload = nil
		}
		s.Skipped = append(s.Skipped, cmd)
	}
	return nil
}

func salvageOutbox(cfg Config, s *Salvage, visit func(command.Command) error) error {
	var loss error
	options := outboxOptions(cfg, func(cause error) { loss = cause })
	if _, err := os.Stat(options.Dir); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	outboxStore, err := store.Open(options)
	if err != nil {
		return err
	}
	if loss != nil {
		loss = fmt.Errorf("some held commands may be lost; repeat the command to go on with the rest: %w", loss)
		return errors.Join(loss, outboxStore.Close())
	}
	err = outboxStore.View(func(tx *store.Tx) error {
		return tx.Scan(nil, nil, false, func(_, data []byte) (bool, error) {
			cmd, err := command.Decode(data)
			if err != nil {
				return false, err
			}
			s.Commands++
			s.Held++
			return true, visit(cmd)
		})
	})
	return errors.Join(err, outboxStore.Close())
}
