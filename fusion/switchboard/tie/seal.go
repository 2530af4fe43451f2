package tie

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
)

const (
	countSize = 4
	tagSize   = 12
	// replayWindow is how many later datagrams may overtake one.
	replayWindow = 64
)

// seal encrypts one direction of a call. Each end draws its own number, so no key is ever used twice.
type seal struct {
	aead  cipher.AEAD
	count uint32 // of the last datagram that was sealed, or the highest that was opened
	seen  uint64 // a bit for each of the counts before it
}

func newSeal(secret []byte, from, to fusion.Site, line uint64) (*seal, error) {
	key, err := hkdf.Key(sha256.New, secret, nil, fmt.Sprintf("guantong tie line/1 %d %d %d", from, to, line), 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithTagSize(block, tagSize)
	return &seal{aead: aead}, err
}

func (s *seal) nonce(count uint32) []byte {
	return binary.BigEndian.AppendUint32(make([]byte, s.aead.NonceSize()-countSize), count)
}

func (s *seal) close(kind byte, plain []byte) []byte {
	s.count++
	return s.aead.Seal(binary.BigEndian.AppendUint32(nil, s.count), s.nonce(s.count), append([]byte{kind}, plain...), nil)
}

// open returns false for a forged or repeated datagram.
func (s *seal) open(body []byte) (kind byte, plain []byte, ok bool) {
	if len(body) <= countSize+tagSize {
		return 0, nil, false
	}
	count := binary.BigEndian.Uint32(body)
	if behind := s.count - count; count <= s.count && (behind >= replayWindow || s.seen&(1<<behind) != 0) {
		return 0, nil, false
	}
	plain, err := s.aead.Open(nil, s.nonce(count), body[countSize:], nil)
	if err != nil {
		return 0, nil, false
	}
	if count > s.count {
		s.seen, s.count = s.seen<<(count-s.count), count
	}
	s.seen |= 1 << (s.count - count)
	return plain[0], plain[1:], true
}
