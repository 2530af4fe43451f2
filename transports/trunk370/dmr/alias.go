package dmr

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/guantong-net/guantong/transports/trunk370/dmr/fec"
)

// The talker alias (TS 102 361-2 clause 7.1.1.4) is the talker's name, sent in up to four link controls
// embedded in speech. They have 28 octets of text in all. The first octet has the coding in its two highest
// bits, then the length in characters; its last bit belongs to 7-bit text.

const (
	alias7bit = iota
	alias8bit
	aliasUTF8
	aliasUTF16

	aliasOctets = 7 // octets of text in a link control
)

// Alias makes the link controls that carry a name. It cuts the name to 31 characters of ASCII, or 13 of
// others.
func Alias(name string) []LC {
	name = plain(name) // in ASCII, as far as possible
	var text []byte
	hasNonASCII := strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf })
	if hasNonASCII {
		units := utf16.Encode([]rune(name))
		units = units[:min(len(units), 13)]
		if n := len(units); n > 0 && utf16.IsSurrogate(rune(units[n-1])) && units[n-1] < 0xDC00 {
			units = units[:n-1] // don't send half of a surrogate pair
		}
		text = putUnits([]byte{byte(aliasUTF16<<6 | len(units)<<1)}, binary.BigEndian, units)
	} else {
		name = name[:min(len(name), 31)]
		bits := fec.Unpack([]byte{byte(alias7bit<<6 | len(name)<<1)})[:7]
		for _, c := range []byte(name) {
			bits = append(bits, fec.Unpack([]byte{c << 1})[:7]...)
		}
		text = fec.Pack(bits)
	}
	var out []LC
	for op := Alias0; len(text) > 0; op++ {
		lc := LC{0: byte(op)}
		copied := copy(lc[2:], text)
		text = text[copied:]
		out = append(out, lc)
	}
	return out
}

// Namer assembles a talker alias. Its zero value is ready for use.
type Namer struct {
	blocks [4][aliasOctets]byte
	have   byte // one bit for each block received
}

// Add takes a link control with a part of the alias, and returns the name once it is complete.
func (n *Namer) Add(lc LC) (name string, ok bool) {
	op := lc.Opcode()
	if op < Alias0 || op > Alias3 {
		return "", false
	}
	at := op - Alias0
	seenBefore := (n.have>>at)&1 == 1
	if seenBefore && n.blocks[at] != [aliasOctets]byte(lc[2:]) {
		n.have = 0 // a different name begins
	}
	n.blocks[at] = [aliasOctets]byte(lc[2:])
	n.have |= 1 << at
	var all []byte
	for i, block := range n.blocks {
		if (n.have>>i)&1 == 0 {
			break
		}
		all = append(all, block[:]...)
	}
	if len(all) == 0 {
		return "", false
	}
	return readAlias(all)
}

func readAlias(b []byte) (name string, ok bool) {
	length := int(b[0] >> 1 & 0x1F)
	switch b[0] >> 6 {
	case alias7bit:
		bits := fec.Unpack(b)[7:]
		if len(bits) < 7*length {
			return "", false
		}
		name = read7bit(bits[:7*length])
	case alias8bit:
		if len(b) <= length {
			return "", false
		}
		name, _ = readCoded(codeLatin1, b[1:1+length])
	case aliasUTF8: // some radios count characters and some octets; we count octets, and drop a cut character
		if len(b) <= length {
			return "", false
		}
		name = strings.ToValidUTF8(string(b[1:1+length]), "")
	case aliasUTF16:
		if len(b) < 1+2*length {
			return "", false
		}
		name = readUnits(binary.BigEndian, b[1:1+2*length])
	}
	name = strings.TrimRight(name, " \x00")
	return name, name != ""
}
