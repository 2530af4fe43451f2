package relay

import (
	"context"
	"errors"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// A content is an attachment or a recording: a file beside the record, named by its hash.

// contentService is the ipn service of a site for contents that are carried by hand. Its bundles contain
// octets of contents, or a list of missing ones. They aren't signed individually, because the file is, and
// each content has a hash.
const contentService = 2

// contentPayload is the payload of such a bundle.
type contentPayload struct {
	Hash   queue.Hash `cbor:"1,keyasint,omitzero"`
	Size   int64      `cbor:"2,keyasint,omitempty"`
	Offset int64      `cbor:"3,keyasint,omitempty"`
	Data   []byte     `cbor:"4,keyasint,omitempty"`
	// Everything that the sender lacks from the receiver, the most urgent first.
	Lacks []missingContent `cbor:"5,keyasint,omitempty"`
}

// missingContent is a content that a site lacks completely or in part.
type missingContent struct {
	Hash queue.Hash `cbor:"1,keyasint"`
	Size int64      `cbor:"2,keyasint"`
}

const (
	exportPieceSize       = 256 << 10
	maxExportOctets       = 4 << 30                // octets of contents in one export
	maxMissingListed      = maxConsidered          // missing contents in one list
	contentBundleLifetime = 366 * 24 * 3600 * 1000 // ms
	maxContentBundle      = exportPieceSize + 1<<10
)

// ExportContents adds contents to an export: those that the exported ops name, and those that the site has
// said it lacks. It also adds the list of what we lack from that site.
func (r *Relay) ExportContents(ctx context.Context, to fusion.Site, owed []queue.Key, selection ContentSelection,
	emit func([]byte) error) error {
	if r.cfg.Files == nil {
		return nil
	}
	lacks, err := r.missingFrom(to)
	if err != nil {
		return err
	}
	write := func(c contentPayload, n uint64) error {
		data, err := r.contentBundle(to, c, n)
		if err != nil {
			return err
		}
		return emit(data)
	}
	wanted, err := r.contentBundle(to, contentPayload{Lacks: lacks}, 0)
	if err == nil && selection.Lacks(hashOfList(lacks), len(wanted)) {
		err = emit(wanted)
	}
	if err != nil {
		return err
	}
	list, err := r.referencedBy(owed)
	if err != nil {
		return err
	}
	r.mu.Lock()
	list = append(list, r.fetch.lackedByPeers[to]...)
	r.mu.Unlock()
	done := make(map[queue.Hash]bool)
	budget, n := int64(maxExportOctets), uint64(0)
	for _, x := range list {
		if done[x.Hash] {
			continue
		}
		if done[x.Hash] = true; x.Size > budget || !selection.Content(x.Hash, x.Size) {
			continue
		}
		for offset := int64(0); offset < x.Size; {
			data, err := r.readAt(ctx, nameOf(x.Hash), offset, int(min(exportPieceSize, x.Size-offset)))
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil { // skip it; the other site can go on from what was written
				if fusion.FaultOf(err) != fusion.NotFound { // NotFound is normal: it was deleted, or hasn't come yet
					r.log.WarnContext(ctx, "a content for another site cannot be read", "content", nameOf(x.Hash), "at", offset, "error", err)
				}
				break
			}
			n++
			if err := write(contentPayload{Hash: x.Hash, Size: x.Size, Offset: offset, Data: data}, n); err != nil {
				return err
			}
			offset += int64(len(data))
			budget -= int64(len(data))
		}
	}
	return nil
}

// hashOfList returns a hash that distinguishes two lists, or 0 for an empty list.
func hashOfList(list []missingContent) uint64 {
	if len(list) == 0 {
		return 0
	}
	sum := fnv.New64a()
	for _, x := range list {
		_, _ = sum.Write(x.Hash[:]) // writing to a hash never fails
	}
	return sum.Sum64() | 1 // never 0
}

// contentBundle returns a bundle of the content service.
func (r *Relay) contentBundle(to fusion.Site, c contentPayload, n uint64) ([]byte, error) {
	payload, err := command.Marshal(c)
	if err != nil {
		return nil, err
	}
	p := bundle.Primary{CRC: bundle.CRC32C, Source: bundle.Site(r.cfg.Self), Destination: bundle.IPN(uint32(to), contentService),
		Created: bundle.Timestamp{Time: bundle.DTNTimeOf(r.cfg.Now()), Seq: n}, Lifetime: contentBundleLifetime}
	return bundle.New(p, payload).Append(nil)
}

// missingFrom lists the contents that we lack from a site, as many as fit into one bundle.
func (r *Relay) missingFrom(site fusion.Site) (list []missingContent, err error) {
	var q missingList
	err = r.cfg.Record.View(func(v *state.View) error {
		return v.EachContent(func(x state.Content) bool {
			if x.From == site && !x.Gone {
				q.add(x)
			}
			return true
		})
	})
	for _, x := range q.mostUrgent() {
		if h, ok := hashOf(x.Hash); ok {
			list = append(list, missingContent{h, x.Size})
		}
	}
	return list, err
}

// referencedBy lists the contents that ops refer to, in order.
func (r *Relay) referencedBy(owed []queue.Key) (list []missingContent, err error) {
	err = r.cfg.Record.View(func(v *state.View) error {
		for _, k := range owed {
			if k.Kind != op.OpLetter || k.Author != r.cfg.Self {
				continue
			}
			x, err := v.OpAt(k.Dest, k.Incarnation, k.Seq)
			if err != nil && fusion.FaultOf(err) == fusion.NotFound {
				continue // it was acknowledged meanwhile
			}
			if err != nil {
				return err
			}
			names, err := rulebook.Current.ContentsOf(&x)
			if err != nil {
				return err
			}
			for name, size := range names {
				if h, ok := hashOf(name); ok {
					list = append(list, missingContent{h, size})
				}
			}
		}
		return nil
	})
	return list, err
}

// contentImport keeps a file's contents open while it is imported. The received chunks stay on the disk.
type contentImport struct {
	relay *Relay
	parts map[queue.Hash]Part
}

func (b *contentImport) close() error {
	var errs []error
	for _, p := range b.parts {
		errs = append(errs, p.Close())
	}
	return errors.Join(errs...)
}

// decodeContentBundle reports whether a bundle belongs to the content service, and decodes it.
func decodeContentBundle(data []byte) (c contentPayload, ok bool, err error) {
	b, err := bundle.Decode(data, bundle.Limits{Octets: max(maxContentBundle, op.MaxLetter+1<<10)})
	if err != nil || !b.Primary.Destination.IsIPN() || b.Primary.Destination.Service() != contentService {
		return c, false, nil // malformed bundles are counted with the letters
	}
	err = command.Unmarshal(b.Payload(), &c)
	length := int64(len(c.Data))
	outOfRange := c.Offset < 0 || c.Size < 0 || length > c.Size || c.Offset > c.Size-length
	if err == nil && (outOfRange || len(c.Lacks) > maxMissingListed) {
		err = fusion.E(fusion.BadRequest, "content_malformed", "octets that do not fit a content")
	}
	return c, true, err
}

// store appends a payload's new octets to their content, and reports whether there were any. A payload
// without data is the sender's list of missing contents.
func (b *contentImport) store(from fusion.Site, c contentPayload) (progressed bool, err error) {
	if len(c.Data) == 0 {
		b.relay.mu.Lock()
		defer b.relay.mu.Unlock()
		b.relay.fetch.lackedByPeers[from] = c.Lacks
		return false, nil
	}
	name := nameOf(c.Hash)
	// Store only contents that the record waits for, so that a file can't fill the disk with others.
	if x, found, err := b.relay.awaitedContent(name); err != nil || !found || x.Size != c.Size {
		return false, err
	}
	part := b.parts[c.Hash]
	if part == nil {
		if _, here := b.relay.cfg.Files.Has(name); here {
			return false, nil
		}
		if part, err = b.relay.cfg.Files.Receive(name, c.Size); err != nil {
			if fusion.FaultOf(err) == fusion.Busy {
				err = nil // a link is downloading it now
			}
			return false, err
		}
		b.parts[c.Hash] = part
	}
	skip := part.Offset() - c.Offset
	if skip < 0 || skip >= int64(len(c.Data)) {
		return false, nil // we have it already, or lack what comes before it
	}
	if _, err := part.Write(c.Data[skip:]); err != nil || part.Offset() < c.Size {
		return true, err
	}
	err = part.Commit()
	delete(b.parts, c.Hash)
	return true, errors.Join(err, part.Close())
}

func (r *Relay) awaitedContent(name string) (x state.Content, found bool, err error) {
	return state.Get(r.cfg.Record, (*state.View).Content, name)
}

// splitContents separates the contents from the other bundles of a file.
func (r *Relay) splitContents(bundles [][]byte, out *Imported) (letters [][]byte, contents []contentPayload) {
	for _, data := range bundles {
		c, ok, err := decodeContentBundle(data)
		switch {
		case !ok:
			letters = append(letters, data)
		case err != nil || r.cfg.Files == nil:
			out.Rejected["content_malformed"]++
		default:
			contents = append(contents, c)
		}
	}
	return letters, contents
}

// takeContents stores contents, and notes in the record those that are complete.
func (r *Relay) takeContents(ctx context.Context, from fusion.Site, contents []contentPayload, out *Imported) error {
	b := &contentImport{relay: r, parts: make(map[queue.Hash]Part)}
	touched := make(map[queue.Hash]bool)
	var storeErr error
	for _, c := range contents {
		progressed, err := b.store(from, c)
		if fusion.ReasonOf(err) == "hash_mismatch" {
			out.Rejected["hash_mismatch"]++
			continue
		}
		if err != nil {
			storeErr = err
			break
		}
		if progressed {
			touched[c.Hash] = true
		}
	}
	if err := errors.Join(storeErr, b.close()); err != nil {
		return err
	}
	for _, h := range slices.SortedFunc(maps.Keys(touched), func(a, b queue.Hash) int { return slices.Compare(a[:], b[:]) }) {
		if _, here := r.cfg.Files.Has(nameOf(h)); !here {
			continue
		}
		out.Contents++
		if err := r.commit(ctx, &queue.Proposal{Type: command.ContentHere, Payload: state.ContentKey{Hash: nameOf(h)}}); err != nil {
			return err
		}
	}
	return nil
}
