package courier

import (
	"bufio"
	"bytes"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/hpke"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A courier file is the line Magic, followed by packets, each with its length in front. A packet is signed by
// the sending site, and its bundles are encrypted for one receiving site with that site's X25519 ("box") key.

// Magic is the first line of a file.
const Magic = "guantong-courier/1\n"

// Limits of the format.
const (
	maxPacket = 2 << 20 // maximum octets of a packet that we read
	// Octets of bundles after which we begin a new packet; a single bundle may be larger.
	perPacket = 512 << 10
)

// The errors of a file.
var (
	ErrNoFile = fusion.E(fusion.BadRequest, "courier_unknown", "not a courier file of this version")
	ErrCut    = fusion.E(fusion.BadRequest, "courier_cut_short", "the file was cut short: what came before counts")
	ErrBad    = fusion.E(fusion.BadRequest, "courier_damaged", "a packet cannot be read, or is out of its order: what came before counts")
	ErrForged = fusion.E(fusion.NotAllowed, "courier_forged", "a packet was not signed by the site that the file names")
	ErrSealed = fusion.E(fusion.NotAllowed, "courier_sealed", "a packet cannot be opened with this site's key")
)

// Header is the readable part of a packet.
type Header struct {
	_      struct{}  `cbor:",toarray"`
	Set    fusion.ID // identifies the file; the same in all its packets
	Number uint32    // from 1, without gaps
	From   fusion.Site
	Dest   fusion.Site // the receiving site; 0 marks the last packet, which is empty
	At     int64       // ms UTC
	Count  uint32      // number of bundles
}

// Packet is a part of a file.
type Packet struct {
	_         struct{} `cbor:",toarray"`
	Header    []byte   // a Header in CBOR, signed together with Sealed
	Sealed    []byte   // the bundles in CBOR, encrypted with HPKE
	Algorithm uint8    // of Signature
	Signature []byte
}

const (
	signedDomain     = "guantong courier packet/1"
	algorithmEd25519 = 1
	endOfFile        = 0 // Header.Dest of the last packet
)

func (p *Packet) signedData() []byte {
	b := binary.AppendUvarint([]byte(signedDomain), uint64(len(p.Header)))
	return append(append(b, p.Header...), p.Sealed...)
}

// hpkeInfo binds the sealed part of a packet to its header.
func hpkeInfo(header []byte) []byte { return append([]byte("guantong courier/1"), header...) }

// Writer writes a courier file.
type Writer struct {
	w       io.Writer
	head    Header
	key     ed25519.PrivateKey
	dest    fusion.Site
	destKey hpke.PublicKey
	bundles [][]byte
	octets  int
}

// NewWriter begins a file from a site. The caller chooses a random ID for each file.
func NewWriter(w io.Writer, from fusion.Site, key ed25519.PrivateKey, fileID fusion.ID, at int64) (*Writer, error) {
	if _, err := io.WriteString(w, Magic); err != nil {
		return nil, fmt.Errorf("write courier file: %w", err)
	}
	return &Writer{w: w, key: key, head: Header{Set: fileID, From: from, At: at}}, nil
}

// For sets the receiving site of the bundles that follow, and its public key.
func (w *Writer) For(dest fusion.Site, box []byte) error {
	if err := w.flush(); err != nil {
		return err
	}
	pub, err := ecdh.X25519().NewPublicKey(box)
	if err != nil {
		return fmt.Errorf("box key of site %d: %w", dest, err)
	}
	w.dest = dest
	w.destKey, err = hpke.NewDHKEMPublicKey(pub)
	return err
}

// Add adds a bundle.
func (w *Writer) Add(bundle []byte) error {
	if w.octets > 0 && w.octets+len(bundle) > perPacket {
		if err := w.flush(); err != nil {
			return err
		}
	}
	w.bundles = append(w.bundles, bundle)
	w.octets += len(bundle)
	return nil
}

func (w *Writer) flush() error {
	if len(w.bundles) == 0 {
		return nil
	}
	plain, err := command.Marshal(w.bundles)
	if err != nil {
		return err
	}
	w.head.Dest, w.head.Count = w.dest, uint32(len(w.bundles))
	if w.dest == memberLetters || w.dest == memberEnvelopes {
		w.head.Count = 0 // they are counted for their own destinations
	}
	w.bundles, w.octets = nil, 0
	return w.writePacket(func(header []byte) ([]byte, error) {
		return hpke.Seal(w.destKey, hpke.HKDFSHA256(), hpke.AES256GCM(), hpkeInfo(header), plain)
	})
}

func (w *Writer) writePacket(seal func(header []byte) ([]byte, error)) error {
	w.head.Number++
	var p Packet
	var err error
	if p.Header, err = command.Marshal(&w.head); err != nil {
		return err
	}
	if p.Sealed, err = seal(p.Header); err != nil {
		return fmt.Errorf("seal courier packet: %w", err)
	}
	p.Algorithm, p.Signature = algorithmEd25519, ed25519.Sign(w.key, p.signedData())
	data, err := command.Marshal(&p)
	if err != nil {
		return err
	}
	if _, err := w.w.Write(append(binary.AppendUvarint(nil, uint64(len(data))), data...)); err != nil {
		return fmt.Errorf("write courier file: %w", err)
	}
	return nil
}

// Close writes the last packet. It doesn't close the underlying writer.
func (w *Writer) Close() error {
	if err := w.flush(); err != nil {
		return err
	}
	w.head.Dest, w.head.Count = endOfFile, 0
	return w.writePacket(func([]byte) ([]byte, error) { return nil, nil })
}

// Reader reads a courier file.
type Reader struct {
	r     *bufio.Reader
	first Header
	next  uint32
	done  bool
}

// NewReader reads the first line of a file.
func NewReader(r io.Reader) (*Reader, error) {
	out := &Reader{r: bufio.NewReader(r), next: 1}
	line := make([]byte, len(Magic))
	if _, err := io.ReadFull(out.r, line); err != nil || string(line) != Magic {
		return nil, ErrNoFile
	}
	return out, nil
}

// Next returns the next packet, whose signature the caller must check with Verify. It returns io.EOF at the
// end of a complete file.
func (r *Reader) Next() (Header, Packet, error) {
	var h Header
	var p Packet
	if r.done {
		return h, p, io.EOF
	}
	n, err := binary.ReadUvarint(r.r)
	if err != nil {
		return h, p, ErrCut
	}
	if n > maxPacket {
		return h, p, ErrBad
	}
	var data bytes.Buffer // allocate only for data that exists, whatever the length field says
	if got, err := io.CopyN(&data, r.r, int64(n)); err != nil || got < int64(n) {
		return h, p, ErrCut
	}
	if command.Unmarshal(data.Bytes(), &p) != nil || command.Unmarshal(p.Header, &h) != nil {
		return h, p, ErrBad
	}
	if r.next == 1 {
		r.first = h
	}
	sameFile := h.Set == r.first.Set && h.From == r.first.From && h.At == r.first.At
	if h.Number != r.next || !sameFile {
		return h, p, ErrBad
	}
	r.next++
	if h.Dest == endOfFile {
		r.done = true
	}
	return h, p, nil
}

// Verify checks that a packet was signed with a site's key.
func (p *Packet) Verify(key ed25519.PublicKey) error {
	if p.Algorithm != algorithmEd25519 || len(key) != ed25519.PublicKeySize || !ed25519.Verify(key, p.signedData(), p.Signature) {
		return ErrForged
	}
	return nil
}

// Open decrypts the bundles of a packet with the receiving site's key.
func (p *Packet) Open(box *ecdh.PrivateKey) ([][]byte, error) {
	plain, err := unseal(box, p.Header, p.Sealed)
	if err != nil {
		return nil, err
	}
	var bundles [][]byte
	if err := command.Unmarshal(plain, &bundles); err != nil {
		return nil, errors.Join(ErrBad, err)
	}
	return bundles, nil
}

func unseal(box *ecdh.PrivateKey, header, sealed []byte) ([]byte, error) {
	key, err := hpke.NewDHKEMPrivateKey(box)
	if err != nil {
		return nil, err
	}
	plain, err := hpke.Open(key, hpke.HKDFSHA256(), hpke.AES256GCM(), hpkeInfo(header), sealed)
	if err != nil {
		return nil, errors.Join(ErrSealed, err)
	}
	return plain, nil
}
