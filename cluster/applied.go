package cluster

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
)

// appliedFile has the last entry that a server has applied, twice. A state that has lost its end, or can't be read,
// is brought back to there from the log. Otherwise only a leader would know which entries are committed.
const appliedFile = "applied"

// appliedNote is that file. It needs no sync, and may fail: an old index is committed too.
type appliedNote struct {
	file    *os.File // nil if it isn't written
	atStart uint64   // 0 if it is unknown
}

func openAppliedNote(cfg Config) (note appliedNote) {
	path := filepath.Join(cfg.Dir, appliedFile)
	if data, _ := os.ReadFile(path); len(data) == 16 && bytes.Equal(data[:8], data[8:]) {
		note.atStart = binary.BigEndian.Uint64(data)
	}
	if cfg.Serves {
		note.file, _ = os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	}
	return note
}

func (a appliedNote) write(index uint64) {
	if a.file != nil {
		_, _ = a.file.WriteAt(bytes.Repeat(binary.BigEndian.AppendUint64(nil, index), 2), 0)
	}
}

func (a appliedNote) close() {
	if a.file != nil {
		_ = a.file.Close()
	}
}

// hasGoneBack reports whether a server's state lacks entries that it has had.
func (n *Node) hasGoneBack() bool { return n.cfg.Serves && n.fsm.Applied() < n.upkeep.applied.atStart }

// replayToNote applies those entries again. The state must include the latest snapshot.
func (n *Node) replayToNote() {
	first, err1 := n.raftlog.FirstIndex()
	last, err2 := n.raftlog.LastIndex()
	if err1 == nil && err2 == nil {
		// The fsm keeps its own failure, and preloadLog has found every entry readable.
		_ = n.replayInto(n.fsm, max(n.fsm.Applied()+1, first), min(n.upkeep.applied.atStart, last))
	}
}
