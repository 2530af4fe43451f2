package store

import (
	"bytes"
	"encoding/binary"
	"os"
)

// journalRest is what a broken journal has behind its damage, and a state lacks.
type journalRest struct {
	frames []laterFrame
	lost   bool // a transaction that the state lacks is unreadable
}

type laterFrame struct {
	seq     uint64
	content []byte
}

// searchRest looks behind the end of a broken journal for the transactions after last.
func (j *journal) searchRest(end journalEnd, last uint64) (rest journalRest, _ error) {
	if !end.broken {
		return rest, nil
	}
	data, err := os.ReadFile(j.path)
	if err != nil {
		return rest, err
	}
	for at := int(end.offset); at < len(data); {
		seq, content, ok := frameAt(data[at:])
		if !ok {
			// The database is written first, so a power cut can only tear a frame that it has.
			rest.lost = rest.lost || (end.usable && end.seq >= last)
			at++
			continue
		}
		if at += frameHeader + len(content); seq == unfinished {
			continue
		}
		if seq > last {
			// The first frame with a number may be only the last part of the first records.
			rest.lost = rest.lost || seq > last+1 || !end.usable
			rest.frames, last = append(rest.frames, laterFrame{seq, content}), seq
		}
		end.usable, end.seq = true, seq
	}
	return rest, nil
}

// frameAt reads a frame that may begin here. It sums none whose number no store reaches, which keeps the search fast.
func frameAt(data []byte) (seq uint64, content []byte, ok bool) {
	const neverReached = 1 << 32
	if len(data) < frameHeader {
		return 0, nil, false
	}
	if seq = binary.BigEndian.Uint64(data[8:]); seq >= neverReached && seq != unfinished {
		return 0, nil, false
	}
	return readFrame(bytes.NewReader(data), int64(len(data)))
}
