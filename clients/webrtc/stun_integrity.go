package webrtc

import (
	"crypto/hmac"
	"crypto/sha1"
	"crypto/subtle"
	"encoding/binary"
	"hash"
	"net/netip"

	"github.com/pion/stun/v4"
)

// Every client checks its path every few seconds. So checks are verified and answered with the session's own
// keyed HMAC, without allocating; the stun package would set up a new one each time.

const (
	stunHeaderSize      = 20
	attributeHeaderSize = 4
)

// hasIntegrity verifies a decoded message's MESSAGE-INTEGRITY (RFC 8489 §14.5). Sum is room for the HMAC.
func hasIntegrity(m *stun.Message, mac hash.Hash, sum []byte) bool {
	signed := stunHeaderSize
	for _, a := range m.Attributes {
		if a.Type == stun.AttrMessageIntegrity {
			countAttribute(m.Raw[:signed], sha1.Size)
			sum = appendHMAC(sum[:0], mac, m.Raw[:signed])
			m.WriteLength()
			return hmac.Equal(a.Value, sum)
		}
		signed += attributeHeaderSize + (int(a.Length)+3)&^3
	}
	return false
}

// bindingSuccess writes the answer to a check into buf.
func bindingSuccess(buf []byte, request *stun.Message, mac hash.Hash, remote netip.AddrPort) []byte {
	b := append(buf[:0], request.Raw[:stunHeaderSize]...)
	binary.BigEndian.PutUint16(b, stun.BindingSuccess.Value())
	b = appendMappedAddress(b, remote)
	b = appendHMAC(beginAttribute(b, stun.AttrMessageIntegrity, sha1.Size), mac, b)
	whole := beginAttribute(b, stun.AttrFingerprint, 4)
	return binary.BigEndian.AppendUint32(whole, stun.FingerprintValue(b))
}

// appendMappedAddress appends XOR-MAPPED-ADDRESS (RFC 8489 §14.2).
func appendMappedAddress(b []byte, remote netip.AddrPort) []byte {
	const familyIPv4, familyIPv6 = 1, 2
	full := remote.Addr().As16()
	family, ip := byte(familyIPv6), full[:]
	if remote.Addr().Is4() {
		family, ip = familyIPv4, full[12:]
	}
	mask := b[4:stunHeaderSize] // the magic cookie and the transaction ID
	subtle.XORBytes(ip, ip, mask)
	b = append(beginAttribute(b, stun.AttrXORMappedAddress, 4+len(ip)), 0, family)
	return append(binary.BigEndian.AppendUint16(b, remote.Port()^binary.BigEndian.Uint16(mask)), ip...)
}

// beginAttribute appends an attribute's header, and counts the whole attribute in the message's length.
func beginAttribute(message []byte, kind stun.AttrType, size int) []byte {
	countAttribute(message, size)
	return binary.BigEndian.AppendUint32(message, uint32(kind)<<16|uint32(size))
}

// countAttribute sets a message's length as if one more attribute followed.
func countAttribute(message []byte, size int) {
	binary.BigEndian.PutUint16(message[2:], uint16(len(message)-stunHeaderSize+attributeHeaderSize+size))
}

func appendHMAC(dst []byte, mac hash.Hash, text []byte) []byte {
	mac.Reset()
	mac.Write(text)
	return mac.Sum(dst)
}
