package envelope_test

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/envelope"
)

func sealFor(t testing.TB, letter string) (reader *ecdh.PrivateKey, wrapped, sealed []byte) {
	reader, _ = ecdh.X25519().GenerateKey(rand.Reader)
	key := envelope.NewKey()
	wrapped, err := key.WrapFor(reader.PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return reader, wrapped, key.Seal([]byte(letter))
}

func TestOnlyItsReaderOpensAnEnvelope(t *testing.T) {
	reader, wrapped, sealed := sealFor(t, "letter")
	if got, err := envelope.Opener(reader)(wrapped, sealed); string(got) != "letter" {
		t.Errorf("%q, %v", got, err)
	}
	if len(wrapped) != envelope.WrappedSize || len(sealed) != len("letter")+envelope.Overhead {
		t.Errorf("the key has %d octets, the letter %d", len(wrapped), len(sealed))
	}
	stranger, _, _ := sealFor(t, "")
	if _, err := envelope.Opener(stranger)(wrapped, sealed); err == nil {
		t.Error("a stranger opens it")
	}
}

func FuzzAChangedEnvelopeDoesNotOpen(f *testing.F) {
	reader, wrapped, sealed := sealFor(f, "letter")
	f.Add(wrapped, sealed[:len(sealed)-1])
	f.Add(wrapped[1:], sealed)
	f.Add(wrapped, []byte{})
	f.Fuzz(func(t *testing.T, w, s []byte) {
		if _, err := envelope.Opener(reader)(w, s); err == nil && !(bytes.Equal(w, wrapped) && bytes.Equal(s, sealed)) {
			t.Error("it opens")
		}
	})
}
