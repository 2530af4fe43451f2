package courier

import (
	"context"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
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
	Import func(ctx context.Context, from fusion.Site, bundles [][]byte) (relay.Imported, error)
}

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
	for {
		h, packet, err := in.Next()
		if errors.Is(err, io.EOF) {
			return sum, others, nil
		}
		var key ed25519.PublicKey
		if err == nil {
			key, err = p.Key(h.From)
		}
		if err == nil {
			err = packet.Verify(key)
		}
		if err == nil && h.Dest == p.Self {
			err = p.importPacket(ctx, h.From, &packet, box, &sum)
		} else if err == nil {
			others += int(h.Count)
		}
		if err != nil {
			return sum, others, err
		}
	}
}

func (p Party) importPacket(ctx context.Context, from fusion.Site, packet *Packet, box *ecdh.PrivateKey,
	sum *relay.Imported) error {
	bundles, err := packet.Open(box)
	if err != nil {
		return err
	}
	got, err := p.Import(ctx, from, bundles)
	sum.Taken += got.Taken
	sum.Known += got.Known
	sum.Contents += got.Contents
	for reason, n := range got.Rejected {
		sum.Rejected[reason] += n
	}
	return err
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
	if sum.Contents > 0 {
		summary += fmt.Sprintf("; %d attachments and recordings are whole now", sum.Contents)
	}
	if len(sum.Rejected) > 0 {
		summary += fmt.Sprintf(", refused: %v", sum.Rejected)
	}
	return summary, nil
}
