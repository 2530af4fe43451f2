package broadcast

import (
	"crypto/ecdsa"
	"encoding/asn1"
	"encoding/base64"
	"fmt"
	"io"
	"math/big"
	"strings"

	"github.com/emmansun/gmsm/sm2"

	"github.com/guantong-net/guantong/fusion/input/xmlfile"
)

const algorithm = "SM2-SM3"

// Signer signs packets.
type Signer struct {
	Key         *sm2.PrivateKey
	Certificate string // the serial number (CertSN) by which the platform finds the public key
	Random      io.Reader
}

// sign returns the signature file for a data file.
func (s Signer) sign(packetID string, data []byte) ([]byte, error) {
	value, err := s.Key.SignWithSM2(s.Random, nil, data)
	if err != nil {
		return nil, fmt.Errorf("sign the packet: %w", err)
	}
	return marshal(signatureXML{
		Version: "1", Packet: packetID, Certificate: s.Certificate, Algorithm: algorithm, Value: base64.StdEncoding.EncodeToString(value),
	})
}

// Verify checks that the holder of a key signed the packet's data file. The signature may be in ASN.1 DER, or
// r and s with 32 octets each.
func (p *Packet) Verify(key *ecdsa.PublicKey) error {
	if p.signature == nil {
		return refuse("not_signed", "the packet has no signature")
	}
	root, _, err := xmlfile.Parse(p.signature)
	if err != nil {
		return refuse("bad_signature", "the signature file is not readable XML")
	}
	value, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(root.Text("SignatureValue")), ""))
	switch {
	case !strings.EqualFold(root.Text("SignatureAlgorithm"), algorithm):
		return refuse("bad_signature", "the signature's algorithm is %.40q, not %s", root.Text("SignatureAlgorithm"), algorithm)
	case code(root, "RelatedEBD", "EBDID") != p.ID:
		return refuse("bad_signature", "the signature belongs to another packet")
	case err != nil:
		return refuse("bad_signature", "the signature's value is not base64")
	case sm2.VerifyASN1WithSM2(key, nil, p.data, value), sm2.VerifyASN1WithSM2(key, nil, p.data, pairAsDER(value)):
		return nil
	}
	return refuse("bad_signature", "the signature (%d octets, certificate %.64q) does not match: the packet was changed, or another key signed it",
		len(value), root.Text("CertSN"))
}

// pairAsDER converts a signature of r and s with 32 octets each. It returns nil for any other.
func pairAsDER(value []byte) []byte {
	if len(value) != 64 {
		return nil
	}
	der, _ := asn1.Marshal([]*big.Int{new(big.Int).SetBytes(value[:32]), new(big.Int).SetBytes(value[32:])}) // numbers always encode
	return der
}
