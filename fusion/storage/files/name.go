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
type namer struct{ block cipher.Block } // without a cipher the hash itself is the name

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

// fileName returns the file name for a hash of 64 hexadecimal digits.
func (n namer) fileName(digits string) string {
	// contentPath has checked the digits.
	name, _ := n.convert(digits, func(half []byte) { n.block.Encrypt(half, half) })
	return name
}

var errBadFileName = errors.New("files: not the name of a content")

// hashDigits returns the hash for a file name.
func (n namer) hashDigits(name string) (string, error) {
	return n.convert(name, func(half []byte) { n.block.Decrypt(half, half) })
}

func (n namer) convert(digits string, crypt func(half []byte)) (string, error) {
	b, err := hex.DecodeString(digits)
	if err != nil || len(b) != sha256.Size {
		return "", errBadFileName
	}
	if n.block == nil {
		return digits, nil
	}
	crypt(b[:aes.BlockSize])
	crypt(b[aes.BlockSize:])
	return hex.EncodeToString(b), nil
}
