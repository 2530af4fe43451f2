package relay

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// commitLetters brings a neighbour's letters into the record. Letters whose sketches (bursts coded at a low
// rate) can't be stored are left out, so that they don't delay others. Package queue tries them again, and
// then tells the neighbour "later".
func (r *Relay) commitLetters(ctx context.Context, p *queue.Proposal) error {
	x, ok := p.Payload.(state.RelayTaking)
	if !ok || len(x.Letters) == 0 {
		return r.commit(ctx, p)
	}
	x.Letters = r.keepSketches(x.Letters)
	if len(x.Letters) == 0 {
		return nil
	}
	err := r.commit(ctx, &queue.Proposal{Type: p.Type, Payload: x})
	if fusion.FaultOf(err) == fusion.Full {
		r.announcePleas(x) // calls for help must be seen although the disk is full
	}
	return err
}

// keepSketches stores the letters' sketches before the command that names them is proposed. It returns the
// letters that may be in that command.
func (r *Relay) keepSketches(letters []state.RelayLetter) []state.RelayLetter {
	if r.cfg.Files == nil {
		return letters
	}
	kept := make([]state.RelayLetter, 0, len(letters))
	var lastErr error
	for _, l := range letters {
		if err := r.keepSketch(l); err != nil {
			lastErr = err
			continue
		}
		kept = append(kept, l)
	}
	if lastErr != nil {
		r.log.Warn("what a thin bearer brought of bursts waits", "letters", len(letters)-len(kept), "error", lastErr)
	}
	return kept
}

func (r *Relay) keepSketch(l state.RelayLetter) error {
	if !state.MayHoldSketch(l.Data) {
		return nil
	}
	_, content, err := op.Read(l.Data)
	if err != nil {
		return nil // the record refuses it
	}
	name, data, ok := state.SketchIn(content)
	if !ok {
		return nil
	}
	if _, here := r.cfg.Files.Has(name); here {
		return nil
	}
	_, err = r.cfg.Files.Put(data)
	return err
}
