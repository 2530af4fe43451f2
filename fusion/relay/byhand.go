package relay

import (
	"context"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// This file exports letters to a file and imports them from one, for sites without a link: somebody carries the file on
// a USB stick, or it crosses a one-way gateway. A letter is a signed op, void or acknowledgement.

// Selection filters an export. Each method reports whether to include an item.
type Selection interface {
	Letter(x queue.Letter) bool // x.Mark is its version: a higher one replaces a lower one
	ContentSelection
}

// ContentSelection filters the contents of an export.
type ContentSelection interface {
	Content(hash queue.Hash, size int64) bool // an attachment or a recording
	// Lacks is for the list of contents that we lack from that site. mark is its hash, or 0 if it is empty.
	Lacks(mark uint64, octets int) bool
}

// selectAll selects everything, for an export that is carried by hand.
type selectAll struct{}

func (selectAll) Letter(queue.Letter) bool       { return true }
func (selectAll) Content(queue.Hash, int64) bool { return true }
func (selectAll) Lacks(uint64, int) bool         { return true }

// Export calls emit with every bundle that a site is owed, to be carried there without a link. A bundle stays
// owed until it is acknowledged.
func (r *Relay) Export(ctx context.Context, to fusion.Site, emit func(bundle []byte) error) error {
	return r.ExportSome(ctx, to, selectAll{}, emit)
}

// ExportSome is Export for a selection.
func (r *Relay) ExportSome(ctx context.Context, to fusion.Site, selection Selection, emit func(bundle []byte) error) error {
	owed, err := r.owed(to)
	if err != nil {
		return fmt.Errorf("export for site %d: %w", to, err)
	}
	var keys []queue.Key
	for _, x := range owed {
		if err := ctx.Err(); err != nil {
			return err
		}
		if !selection.Letter(x) {
			continue
		}
		keys = append(keys, x.Key)
		data, err := r.Bundle(x.Key)
		if err == nil && data != nil {
			err = emit(data)
		}
		if err != nil {
			return fmt.Errorf("export for site %d: %w", to, err)
		}
	}
	if err := r.ExportContents(ctx, to, keys, selection, emit); err != nil {
		return fmt.Errorf("export contents for site %d: %w", to, err)
	}
	return nil
}

func (r *Relay) owed(to fusion.Site) ([]queue.Letter, error) {
	if err := r.sync(); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Owed(to)
}

// Bundle returns a letter's bundle, or nil if the letter is no longer owed.
func (r *Relay) Bundle(k queue.Key) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Bundle(k)
}

// Imported is the result of an import.
type Imported struct {
	Taken    int            `json:"taken"`              // new in the record
	Known    int            `json:"known"`              // in the record already
	Contents int            `json:"contents,omitempty"` // attachments and recordings that are complete now
	Passed   int            `json:"passed,omitempty"`   // taken for other sites: see PassOn
	Left     int            `json:"-"`                  // envelopes that this site can't bring nearer to their readers
	Rejected map[string]int `json:"rejected,omitempty"` // by reason
}

const (
	importOctets = 256 << 10 // octets in one command
	importTries  = 8
)

// Import brings bundles that didn't come by a link into the record. It skips what is there, so importing
// twice does no harm.
func (r *Relay) Import(ctx context.Context, from fusion.Site, bundles [][]byte) (Imported, error) {
	out := Imported{Rejected: make(map[string]int)}
	if err := r.sync(); err != nil {
		return out, err
	}
	bundles, contents := r.splitContents(bundles, &out)
	for len(bundles) > 0 {
		// A batch has as many bundles as fit into one command, but at least one.
		n, octets := 0, 0
		for n < len(bundles) && n < state.MaxLetters && (n == 0 || octets+len(bundles[n]) <= importOctets) {
			octets += len(bundles[n])
			n++
		}
		if err := r.importSome(ctx, from, bundles[:n], &out); err != nil {
			return out, fmt.Errorf("import: %w", err)
		}
		bundles = bundles[n:]
	}
	if err := r.takeContents(ctx, from, contents, &out); err != nil {
		return out, fmt.Errorf("import contents: %w", err)
	}
	return out, nil
}

// importSome proposes a batch of letters until the record has all of them. The record may take only
// a part, so each try checks what is still missing. The counts in out come from the first try.
func (r *Relay) importSome(ctx context.Context, from fusion.Site, bundles [][]byte, out *Imported) error {
	taken, missing := 0, 0
	for try := range importTries {
		letters, err := r.inspect(bundles)
		if err != nil {
			return err
		}
		taking := state.RelayTaking{From: from}
		known := 0
		for _, x := range letters {
			switch {
			case x.Reason != "":
				if try == 0 {
					out.Rejected[x.Reason]++
				}
			case x.There: // in the record already
				known++
			default:
				taking.Letters = append(taking.Letters, x.Letter)
			}
		}
		total := len(taking.Letters)
		taking.Letters = r.keepSketches(taking.Letters) // leaves out letters whose sketches can't be stored
		if try == 0 {
			if dropped := total - len(taking.Letters); dropped > 0 {
				out.Rejected["sketch_not_kept"] += dropped
			}
			out.Known += known
			taken = len(taking.Letters)
		}
		stuck := len(taking.Letters) == missing && !slices.ContainsFunc(taking.Letters, func(l state.RelayLetter) bool {
			return l.Dest == r.cfg.Self
		})
		// Stop also if the last try changed nothing, and only letters for other sites are left. Those may be outdated
		// here, or passed on already, and their authors still have them.
		if missing = len(taking.Letters); missing == 0 || stuck {
			out.Taken += max(taken-missing, 0)
			r.mu.Lock()
			r.carryOut(r.letters.Acknowledge(letters))
			r.mu.Unlock()
			return nil
		}
		if err := r.commit(ctx, &queue.Proposal{Type: command.RelayTake, Payload: taking}); err != nil {
			return err
		}
	}
	return fusion.E(fusion.Full, "record_took_it_not", "the record has no room for all of it: try again later")
}

func (r *Relay) inspect(bundles [][]byte) ([]queue.Inspected, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Inspect(bundles)
}
