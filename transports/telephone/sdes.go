package telephone

import (
	"encoding/base64"
	"fmt"
	"strings"
)

// suite is an SRTP crypto suite.
type suite string

const (
	suiteGCM  suite = "AEAD_AES_128_GCM"        // RFC 7714
	suiteSHA1 suite = "AES_CM_128_HMAC_SHA1_80" // RFC 4568
)

func (s suite) known() bool { return s == suiteGCM || s == suiteSHA1 }

// keyBytes returns the lengths of key and salt.
func (s suite) keyBytes() (key, salt int) {
	if s == suiteGCM {
		return 16, 12
	}
	return 16, 14
}

// crypto is one a=crypto line (RFC 4568 §4). It holds a secret key, so use String only for SDP.
type crypto struct {
	tag   string
	suite suite
	key   []byte // key and salt
}

func (c crypto) String() string {
	return fmt.Sprintf("%s %s inline:%s", c.tag, c.suite, base64.StdEncoding.EncodeToString(c.key))
}

// parseCrypto reads a crypto line. It refuses lines with an MKI or with session parameters that change the
// packet format.
func parseCrypto(v string) (crypto, bool) {
	f := strings.Fields(v)            // tag, suite, "inline:key|lifetime|MKI:length"
	if len(f) != 3 || len(f[0]) > 9 { // a tag has at most 9 digits
		return crypto{}, false
	}
	c := crypto{tag: f[0], suite: suite(f[1])}
	inline, ok := strings.CutPrefix(f[2], "inline:")
	if !ok || !c.suite.known() {
		return crypto{}, false
	}
	parts := strings.Split(inline, "|")
	hasMKI := len(parts) > 2 || (len(parts) == 2 && strings.Contains(parts[1], ":")) // master key identifier
	if hasMKI {
		return crypto{}, false
	}
	key, err := base64.StdEncoding.DecodeString(parts[0])
	if err != nil {
		key, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(parts[0], "="))
	}
	k, s := c.suite.keyBytes()
	if err != nil || len(key) != k+s {
		return crypto{}, false
	}
	c.key = key
	return c, true
}
