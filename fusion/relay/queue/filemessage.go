package queue

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// fileService is the ipn service for contents (attachments, recordings) on links of whole bundles. Service 2
// is for files that are carried by hand.
const fileService = 3

// FileMessageKind says what a FileMessage is.
type FileMessageKind uint8

// The kinds of FileMessage.
const (
	FileRequest     FileMessageKind = iota + 1 // a request for octets of a content
	FileChunk                                  // some of its octets
	FileUnavailable                            // the content isn't available now or, if Gone is set, ever
)

// FileMessage is a message between two sites about a content, in a bundle. Foreign nodes lose and reorder bundles,
// so each FileMessage names the octets that it is about.
type FileMessage struct {
	Kind   FileMessageKind   `cbor:"1,keyasint"`
	Hash   Hash              `cbor:"2,keyasint"`
	Size   int64             `cbor:"3,keyasint"`
	Level  fusion.Precedence `cbor:"4,keyasint"`
	Offset int64             `cbor:"5,keyasint,omitempty"`
	Length int64             `cbor:"6,keyasint,omitempty"` // how many octets are wanted
	Whose  fusion.Site       `cbor:"7,keyasint,omitempty"` // the site that owns the content
	Hops   uint8             `cbor:"8,keyasint,omitempty"` // how many sites the request has passed
	Data   []byte            `cbor:"9,keyasint,omitempty"`
	Gone   bool              `cbor:"10,keyasint,omitempty"`
}

// FileMessageIn says that a site has sent a FileMessage, by whatever link.
type FileMessageIn struct {
	From    fusion.Site
	Message FileMessage `cbor:"Post"` // the key by which older nodes of the site pass it on
	Passed  bool        // another node of this site received it
}

// Stray is a FileMessage that this node can't use. It may be the answer to another node of this site: a foreign node
// sends to any of them.
type Stray FileMessageIn

func (Stray) output() {}

// ErrFileMessage means that a FileMessage's fields contradict each other.
var ErrFileMessage = fusion.E(fusion.BadRequest, "content_malformed", "octets that do not fit a content")

func (x *FileMessage) check() error {
	length := x.Length
	if x.Kind == FileChunk {
		length = int64(len(x.Data))
	}
	validSize := x.Size > 0 && x.Size <= maxContent
	fits := validSize && x.Offset >= 0 && x.Offset < x.Size && length <= x.Size-x.Offset
	lacksOctets := x.Kind != FileUnavailable && length <= 0
	lacksOwner := x.Kind == FileRequest && !x.Whose.Valid()
	if !fits || !x.Level.Valid() || lacksOctets || lacksOwner {
		return ErrFileMessage
	}
	return nil
}

// signedFileMessage is a FileMessage with the signature of its sender.
type signedFileMessage struct {
	_         struct{} `cbor:",toarray"`
	Body      []byte
	Signature []byte
}

// signedText returns what is signed. It names both sites, so that a FileMessage can't be sent on to a third one.
func signedText(from, to fusion.Site, body []byte) []byte {
	text := binary.BigEndian.AppendUint32([]byte("guantong content between sites/1"), uint32(from))
	return append(binary.BigEndian.AppendUint32(text, uint32(to)), body...)
}

// fileMessageLifetime is a FileMessage's lifetime in milliseconds. Missing octets are requested again long
// before it ends.
const fileMessageLifetime = 3600 * 1000

// writeFileMessage returns the bundle of a FileMessage.
func (q *Letters) writeFileMessage(to fusion.Site, x FileMessage) ([]byte, error) {
	body, err := command.Marshal(x)
	if err != nil {
		return nil, fmt.Errorf("write of a content: %w", err)
	}
	payload, err := command.Marshal(signedFileMessage{Body: body, Signature: q.cfg.Key.Sign(signedText(q.cfg.Self, to, body))})
	if err != nil {
		return nil, fmt.Errorf("write of a content: %w", err)
	}
	q.fileMessageCount++
	b := bundle.New(bundle.Primary{CRC: bundle.CRC16, Source: bundle.IPN(uint32(q.cfg.Self), fileService), Destination: bundle.IPN(uint32(to), fileService),
		Created:  bundle.Timestamp{Time: bundle.DTNTimeOf(q.now), Seq: uint64(q.fileMessageCount)},
		Lifetime: fileMessageLifetime}, payload)
	b.SetPrecedence(x.Level)
	return b.Append(nil)
}

// isFileMessage reports whether a bundle holds a FileMessage for this site.
func (q *Letters) isFileMessage(b *bundle.Bundle) bool {
	return b.Primary.Destination == bundle.IPN(uint32(q.cfg.Self), fileService)
}

// openFileMessage decodes a FileMessage and checks the signature of the site that the bundle names.
func (q *Letters) openFileMessage(b *bundle.Bundle) (in FileMessageIn, err error) {
	var s signedFileMessage
	if err := command.Unmarshal(b.Payload(), &s); err != nil {
		return in, ErrFileMessage
	}
	in.From = fusion.Site(b.Primary.Source.Node())
	key := q.keyOf(in.From)
	if len(key) != ed25519.PublicKeySize {
		return in, fusion.E(fusion.NotAllowed, "site_unknown", "site %d is not enrolled", in.From)
	}
	if !ed25519.Verify(key, signedText(in.From, q.cfg.Self, s.Body), s.Signature) {
		return in, op.ErrForged
	}
	if err := command.Unmarshal(s.Body, &in.Message); err != nil {
		return in, ErrFileMessage
	}
	return in, in.Message.check()
}
