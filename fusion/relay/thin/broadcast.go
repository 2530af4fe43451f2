package thin

import (
	"crypto/aes"
	"crypto/ed25519"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// A unit for several neighbours has the sender's signature, since with a shared tag any township could forge the
// county's orders. It is encrypted with a net key (state.NetKey), and the signature is the IV.

// minReceivers is how many neighbours make a signature cheaper than a unit for each.
const minReceivers = 3

// signedText includes the key, so that outsiders can't test a guess of the records against the signature.
func signedText(ctx record.Context, key, plain []byte) []byte {
	return slices.Concat(appendContext([]byte("guantong thin broadcast/1"), ctx), []byte{byte(len(key))}, key, plain)
}

// sealBroadcast leaves the records unencrypted if key is nil.
func sealBroadcast(ctx record.Context, plain, key []byte, signer op.Signer) []byte {
	signature := signer.Sign(signedText(ctx, key, plain))
	if key != nil {
		plain = crypt(key, signature[:aes.BlockSize], plain)
	}
	return slices.Concat([]byte{signedUnit}, signature, plain)
}

// openBroadcast is sealer.open for a signed unit.
func (p *Pair) openBroadcast(contexts []record.Context, unit []byte) (_ record.Context, plain []byte, genuine bool) {
	peer, _ := state.Find(p.cfg.Record, (*state.View).Peer, p.cfg.Neighbour)
	held, _ := state.Find(p.cfg.Record, (*state.View).HeldNetKeys, p.cfg.Neighbour)
	if len(unit) <= 1+ed25519.SignatureSize || len(peer.Key) != ed25519.PublicKeySize {
		return record.Context{}, nil, false
	}
	signature, body := unit[1:1+ed25519.SignatureSize], unit[1+ed25519.SignatureSize:]
	var keys [][]byte
	for _, k := range slices.Backward(held) {
		keys = append(keys, new(wrap(p.cfg.In, k.ID, k.Wrapped))[:])
	}
	for _, key := range append(keys, nil) {
		if plain = body; key != nil {
			plain = crypt(key, signature[:aes.BlockSize], body)
		}
		for _, ctx := range contexts {
			if ed25519.Verify(peer.Key, signedText(ctx, key, plain), signature) {
				return ctx, plain, true
			}
		}
	}
	return record.Context{}, nil, false
}
