package files

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// namer converts the hash of a content to a file name. In a sealed store the hash is encrypted in two halves,
// so that a person who has the same photo can't see that it is stored here. Hashes are like random numbers
// and never repeat, so the result has no visible pattern.
type namer struct{ block cipher.Block } // nil: the hash itself is the name

func newNamer(v sealed.Vault) namer {
	if !v.Sealed() {
		return namer{}
	}
	block, err := aes.NewCipher(v.Key("file names"))
	if err != nil {
		panic(err) // aes.NewCipher fails only for invalid key lengths
	}
	return namer{block}
}

// hide returns the file name for a hash of 64 hexadecimal digits.
func (n namer) hide(digits string) string {
	// The digits were checked by place.
	hidden, _ := n.each(digits, func(half []byte) { n.block.Encrypt(half, half) })
	return hidden
}

var errNoName = errors.New("files: not the name of a content")

// show returns the hash for a file name.
func (n namer) show(name string) (string, error) {
	return n.each(name, func(half []byte) { n.block.Decrypt(half, half) })
}

func (n namer) each(digits string, turn func(half []byte)) (string, error) {
	b, err := hex.DecodeString(digits)
	if err != nil || len(b) != sha256.Size {
		return "", errNoName
	}
	if n.block == nil {
		return digits, nil
	}
	turn(b[:aes.BlockSize])
	turn(b[aes.BlockSize:])
	return hex.EncodeToString(b), nil
}
