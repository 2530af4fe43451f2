package broadcast

import (
	"encoding/hex"
	"errors"
	"strings"
)

// Layout is a way of writing packets. All layouts are read.
type Layout string

// The layouts.
const (
	// Simple has no information file, signatures in ASN.1 DER, and SHA-1 digests. So has an Envelope without a
	// Layout.
	Simple Layout = "simple"
	// Standard follows GD/J 081 to 083 of 2018.
	Standard Layout = "gdj"
)

// Coverage says which octets a standard signature covers. GD/J 081 draws only the file (5.3), but its value is
// that of radio commands, whose signatures also cover their time (5.4).
type Coverage string

// The coverages. An empty one means FileOnly.
const (
	FileOnly       Coverage = "file"
	FileTime       Coverage = "file_time"
	FileTimeNumber Coverage = "file_time_number"
)

// The parts of a standard signature's value (GD/J 081, table 2), in octets. Its stamp is the time and the
// certificate's number.
const (
	timeSize   = 4
	numberSize = 6
	stampSize  = timeSize + numberSize
	pairSize   = 64 // r and s
	valueSize  = stampSize + pairSize
)

// coveredStamp is how many octets of the stamp are signed behind the file.
var coveredStamp = map[Coverage]int{"": 0, FileOnly: 0, FileTime: timeSize, FileTimeNumber: stampSize}

// Check reports a layout that is unknown, or that a signer's settings don't fit.
func (l Layout) Check(s Signer) error {
	_, known := coveredStamp[s.Covers]
	switch {
	case l != "" && l != Simple && l != Standard:
		return errors.New("layout: write gdj or simple")
	case !known:
		return errors.New("signs: write file, file_time or file_time_number")
	case l != Standard && s.Covers != "":
		return errors.New("signs: it needs the layout gdj")
	case l == Standard && certificateNumber(s.Certificate) == nil:
		return errors.New("cert_sn: the layout gdj needs the certificate's number as 1 to 12 hexadecimal digits")
	}
	return nil
}

// certificateNumber returns the six octets of a CertSN, or nil.
func certificateNumber(digits string) []byte {
	if digits == "" || len(digits) > 2*numberSize {
		return nil
	}
	number, err := hex.DecodeString(strings.Repeat("0", 2*numberSize-len(digits)) + digits)
	if err != nil {
		return nil
	}
	return number
}
