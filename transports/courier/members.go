package courier

import (
	"crypto/ecdh"
	"crypto/hpke"
	"crypto/rand"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A stick may end up at another site than it was written for. So its letters follow once more, under a key that each
// member of the tree can open. Those with words are in envelopes there, which only their readers can open. A release
// that doesn't know one of these packets skips it as being for another site.
const (
	memberKeys      fusion.Site = fusion.MaxSite + 1 // Header.Dest of the packet with the key
	memberLetters   fusion.Site = fusion.MaxSite + 2
	memberEnvelopes fusion.Site = fusion.MaxSite + 3
)

// BeginEnvelopes says that each Add that follows has a relay.Envelopes. Call it after ForMembers.
func (w *Writer) BeginEnvelopes() error {
	err := w.flush()
	w.dest = memberEnvelopes
	return err
}

// ForMembers makes the bundles that follow readable with each of some sites' keys.
func (w *Writer) ForMembers(boxes map[fusion.Site][]byte) error {
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	if err := w.For(memberLetters, key.PublicKey().Bytes()); err != nil {
		return err
	}
	w.head.Dest, w.head.Count = memberKeys, 0
	return w.writePacket(func(header []byte) ([]byte, error) {
		sealed := make(map[fusion.Site][]byte)
		for s, box := range boxes {
			// A member with a bad key can't read the file, but mustn't keep it from the others.
			if public, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(box); err == nil {
				sealed[s], _ = hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), hpkeInfo(header), key.Bytes())
			}
		}
		return command.Marshal(sealed)
	})
}

// memberKey opens the packet of ForMembers. The key is nil if the writer didn't know this site's.
func (p *Packet) memberKey(self fusion.Site, box *ecdh.PrivateKey) (*ecdh.PrivateKey, error) {
	var sealed map[fusion.Site][]byte
	if err := command.Unmarshal(p.Sealed, &sealed); err != nil {
		return nil, errors.Join(ErrBad, err)
	}
	if len(sealed[self]) == 0 {
		return nil, nil
	}
	plain, err := unseal(box, p.Header, sealed[self])
	if err != nil {
		return nil, err
	}
	return ecdh.X25519().NewPrivateKey(plain)
}
