package delivery

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Scope says what a server is compared with.
type Scope struct {
	To   fusion.Number    // only messages to this recipient; 0: all
	Here func(Entry) bool // whether the server should have an entry; nil: it should have all
	// Whole holds the files and recordings that an earlier Audit of the server has found complete. They
	// aren't read again. It may be nil.
	Whole map[string]bool
}

// Finding is an entry that a server doesn't have as it acknowledged it.
type Finding struct {
	Entry
	Why     string
	Altered bool // it is there, with another text
}

// Audit is the result of comparing a server with a Ledger: the test's own list of what was acknowledged.
type Audit struct {
	Messages  map[fusion.ID]state.Message // of the server
	Lost      []Finding
	Twice     []string // messages that are there more than once
	TwiceSaid []string // bursts that are there more than once
}

// Count returns the number of lost entries of a kind.
func (a Audit) Count(k Kind) (n int) {
	for _, f := range a.Lost {
		if f.Kind == k {
			n++
		}
	}
	return n
}

// Audit compares a server with the ledger: every message by its text, and every file and recording by its
// hash.
func (l *Ledger) Audit(ctx context.Context, a *peer.API, s Scope) (out Audit, err error) {
	all, twice, err := Received(ctx, a, s.To)
	if err != nil {
		return out, err
	}
	entries, written := l.Entries(), make(map[string]bool)
	for _, e := range entries {
		written[e.Sum] = true
	}
	for _, m := range twice { // only the ledger's texts are unique; other writers may repeat theirs
		if written[m.Text] {
			out.Twice = append(out.Twice, fmt.Sprintf("%s %.60q", m.ID, m.Text))
		}
	}
	out.Messages = all
	bursts := make(map[string]state.Burst)
	if l.Count(Burst) > 0 {
		list, err := peer.List[state.Burst](ctx, a, "/bursts?limit=500")
		if err != nil {
			return out, err
		}
		for _, b := range list {
			if _, twice := bursts[b.ID.String()]; twice {
				out.TwiceSaid = append(out.TwiceSaid, b.ID.String())
			}
			bursts[b.ID.String()] = b
		}
	}
	for _, e := range entries {
		if s.Here != nil && !s.Here(e) {
			continue
		}
		why, altered := "", false
		switch e.Kind {
		case Message:
			id, err := fusion.ParseID(e.ID)
			if err != nil {
				return out, err
			}
			m, found := out.Messages[id]
			if !found {
				why = "is not there"
			} else if m.Text != e.Sum {
				why, altered = fmt.Sprintf("says %q", m.Text), true
			}
		case Burst:
			b, found := bursts[e.ID]
			if !found {
				why = "is not there"
				break
			}
			if e.Sum == "" {
				e.Sum = b.File // the ledger doesn't know the recording's hash: use the one that the server lists
			}
			fallthrough
		case File:
			if s.Whole[e.ID] {
				break
			}
			if err := Complete(ctx, a, e); err != nil {
				why = err.Error()
			} else if s.Whole != nil {
				s.Whole[e.ID] = true
			}
		}
		if why != "" {
			out.Lost = append(out.Lost, Finding{e, why, altered})
		}
	}
	return out, ctx.Err()
}

// Complete returns an error unless a server has the whole content of a file or burst.
func Complete(ctx context.Context, a *peer.API, e Entry) error {
	path := "/api/v1/files/" + e.ID
	if e.Kind == Burst {
		path = "/api/v1/bursts/" + e.ID + "/audio?raw=1"
	}
	raw, err := a.Raw(ctx, http.MethodGet, path, nil, nil)
	if err == nil && !strings.EqualFold(hash(raw), e.Sum) {
		err = fmt.Errorf("has %d octets with another hash", len(raw))
	}
	return err
}

// Received returns a server's messages by ID, and those that are there more than once. Messages with the same
// text count as duplicates too, so each needs its own text. If to is 0, all recipients count.
func Received(ctx context.Context, a *peer.API, to fusion.Number) (all map[fusion.ID]state.Message, twice []state.Message, err error) {
	path := "/messages?limit=500"
	if to != 0 {
		path += fmt.Sprint("&to=", int(to))
	}
	list, err := peer.List[state.Message](ctx, a, path)
	all = make(map[fusion.ID]state.Message, len(list))
	texts := make(map[string]bool, len(list))
	for _, m := range list {
		if _, again := all[m.ID]; again || texts[m.Text] {
			twice = append(twice, m)
		}
		all[m.ID], texts[m.Text] = m, true
	}
	return all, twice, err
}
