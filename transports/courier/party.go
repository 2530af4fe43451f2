package courier

import (
	"cmp"
	"context"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Authority has the keys of a Party. *pki.Authority implements it.
type Authority interface {
	LetterKey() (ed25519.PrivateKey, error) // signs our files
	BoxKey() (*ecdh.PrivateKey, error)      // decrypts the files for us
}

// Party is a site or a field terminal that exchanges files with others.
type Party struct {
	Self      fusion.Site
	Authority Authority
	// Key returns the key that verifies another party's files, or an error if its files aren't accepted.
	Key func(from fusion.Site) (ed25519.PublicKey, error)
	// Import brings bundles into the record.
	Import Importer
	// PassOn does so with the bundles for other members of the tree. It may be nil.
	PassOn Importer
	// Envelopes takes or passes on the letters that only some members can read. It is nil if PassOn is.
	Envelopes func(ctx context.Context, from fusion.Site, e relay.Envelopes) (relay.Imported, error)
	// Hear sounds the calls for help among the bundles of a terminal whose file is refused, and counts them. It may
	// be nil.
	Hear func(from fusion.Site, bundles [][]byte) (calls int)
	// Dated is told the date of a site's file that has brought news. It may be nil.
	Dated func(from fusion.Site, written time.Time)
}

// Importer takes some bundles of a file.
type Importer func(ctx context.Context, from fusion.Site, bundles [][]byte) (relay.Imported, error)

// Begin begins a file.
func (p Party) Begin(w io.Writer) (*Writer, error) {
	key, err := p.Authority.LetterKey()
	if err != nil {
		return nil, err
	}
	var fileID fusion.ID
	_, _ = rand.Read(fileID[:]) // never fails
	return NewWriter(w, p.Self, key, fileID, time.Now().UnixMilli())
}

// Read brings the bundles that are for this party into the record. It counts those for others, which stay in
// the file.
func (p Party) Read(ctx context.Context, file io.Reader) (sum relay.Imported, others int, err error) {
	sum.Rejected = make(map[string]int)
	box, err := p.Authority.BoxKey()
	if err != nil {
		return sum, 0, err
	}
	in, err := NewReader(file)
	if err != nil {
		return sum, 0, err
	}
	r := reading{Party: p, box: box, sum: sum}
	for {
		h, packet, err := in.Next()
		if errors.Is(err, io.EOF) {
			r.tellDate(in.first)
			return r.sum, r.others, nil
		}
		if err != nil {
			return r.sum, r.others, err
		}
		key, err := r.Key(h.From)
		if refusal := cmp.Or(err, packet.Verify(key)); refusal != nil {
			return r.sum, r.others, r.hearRest(in, h, packet, refusal)
		}
		if err := r.take(ctx, h, &packet); err != nil {
			return r.sum, r.others, err
		}
	}
}

// reading is the state of one Read.
type reading struct {
	Party
	box, memberKey *ecdh.PrivateKey
	sum            relay.Imported
	others         int
	direct         bool // the file has a part for this party
}

// hearRest sounds the calls for help in a terminal's file from a refused packet on, and adds that to the refusal.
func (r *reading) hearRest(in *Reader, h Header, packet Packet, refusal error) error {
	if r.Hear == nil || !h.From.Terminal() {
		return refusal
	}
	calls := 0
	for end := error(nil); end == nil; h, packet, end = in.Next() {
		if h.Dest == r.Self {
			bundles, _ := packet.Open(r.box) // a damaged packet has none
			calls += r.Hear(h.From, bundles)
		}
	}
	if calls == 0 {
		return refusal
	}
	return fmt.Errorf("%w; BUT IT HAS %d CALLS FOR HELP, which now sound in the duty room", refusal, calls)
}

func (r *reading) take(ctx context.Context, h Header, packet *Packet) (err error) {
	var got relay.Imported
	switch {
	case h.Dest == r.Self:
		got, err = r.Import.from(ctx, h.From, packet, r.box)
		r.direct = true
	case h.Dest == memberKeys && r.PassOn != nil:
		r.memberKey, err = packet.memberKey(r.Self, r.box)
	case h.Dest == memberLetters && r.memberKey != nil:
		got, err = r.PassOn.from(ctx, h.From, packet, r.memberKey)
		got = relay.Imported{Passed: got.Taken, Rejected: got.Rejected}
	case h.Dest == memberEnvelopes && r.memberKey != nil:
		got, err = Importer(r.takeEnvelopes).from(ctx, h.From, packet, r.memberKey)
	default:
		r.others += int(h.Count)
	}
	r.count(got)
	return err
}

// tellDate leaves out a file without news: it may have lain in a drawer for weeks.
func (r *reading) tellDate(h Header) {
	if r.Dated != nil && r.sum.Taken+r.sum.Passed > 0 && !h.From.Terminal() {
		r.Dated(h.From, time.UnixMilli(h.At))
	}
}

func (r *reading) count(got relay.Imported) {
	r.sum.Taken, r.sum.Known, r.sum.Contents = r.sum.Taken+got.Taken, r.sum.Known+got.Known, r.sum.Contents+got.Contents
	r.sum.Passed, r.sum.Left = r.sum.Passed+got.Passed, r.sum.Left+got.Left
	for reason, n := range got.Rejected {
		r.sum.Rejected[reason] += n
	}
}

// takeEnvelopes counts its results itself.
func (r *reading) takeEnvelopes(ctx context.Context, from fusion.Site, all [][]byte) (none relay.Imported, _ error) {
	for _, data := range all {
		var e relay.Envelopes
		if err := command.Unmarshal(data, &e); err != nil {
			return none, errors.Join(ErrBad, err)
		}
		if r.direct && e.Keys[r.Self] != nil { // our own part had these
			e.Letters = slices.DeleteFunc(e.Letters, func(x relay.SealedLetter) bool { return x.Dest == r.Self })
		}
		got, err := r.Envelopes(ctx, from, e)
		if r.count(got); err != nil {
			return none, err
		}
	}
	return none, nil
}

func (take Importer) from(ctx context.Context, s fusion.Site, p *Packet, box *ecdh.PrivateKey) (relay.Imported, error) {
	bundles, err := p.Open(box)
	if err != nil {
		return relay.Imported{}, err
	}
	return take(ctx, s, bundles)
}

// ReadFile is Read for a path. It returns a summary of the import for people, also after an error.
func (p Party) ReadFile(ctx context.Context, path string) (summary string, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	sum, others, err := p.Read(ctx, f)
	if err != nil {
		return fmt.Sprintf("%d bundles were taken", sum.Taken), err
	}
	summary = fmt.Sprintf("%d bundles were taken, %d were here already, %d are for other sites", sum.Taken, sum.Known, others)
	if sum.Passed > 0 {
		summary += fmt.Sprintf("; this site passes %d on", sum.Passed)
	}
	if sum.Left > 0 {
		summary += fmt.Sprintf("; it can't pass %d on, so take the stick further", sum.Left)
	}
	if sum.Contents > 0 {
		summary += fmt.Sprintf("; %d attachments and recordings are whole now", sum.Contents)
	}
	if len(sum.Rejected) > 0 {
		summary += fmt.Sprintf(", refused: %v", sum.Rejected)
	}
	return summary, nil
}
