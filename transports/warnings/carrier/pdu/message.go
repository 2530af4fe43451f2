package pdu

import (
	"errors"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/warthog618/sms/encoding/tpdu"
	"github.com/warthog618/sms/encoding/ucs2"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion/input"
)

// The alphabets have the same numbers in both protocols.
const (
	codingLatin1    = 3
	codingBinary    = 4
	codingUCS2      = 8
	codingGBK       = 15
	codingUCS2Class = 0x18 // plus a message class of 0 to 3
)

// The octets of text in a single message, and in a part of a long text.
const singleOctets, partOctets = 140, 134

// Part is one short message to send.
type Part struct {
	To            string
	Number, Total byte   // Number counts from 1
	Data          []byte // in a long text, it begins with the header that joins the parts
}

// Split cuts a text into short messages in UCS-2. The reference tells the parts of different texts apart.
// The first part leaves room for a signature that the operator adds.
func Split(to, text, added string, reference byte) (parts []Part) {
	reserved := len(ucs2.Encode([]rune(added)))
	if whole := ucs2.Encode([]rune(text)); reserved+len(whole) <= singleOctets {
		return []Part{{to, 1, 1, whole}}
	}
	pieces := [][]byte{nil}
	for _, r := range text { // by character, since rare ones in place names take four octets
		if reserved+len(pieces[len(pieces)-1])+2*utf16.RuneLen(r) > partOctets {
			pieces, reserved = append(pieces, nil), 0
		}
		last := &pieces[len(pieces)-1]
		*last = append(*last, ucs2.Encode([]rune{r})...)
	}
	for i, piece := range pieces {
		number, total := byte(i+1), byte(len(pieces))
		header := []byte{5, 0, 3, reference, total, number} // 3GPP 23.040, 9.2.3.24.1
		parts = append(parts, Part{to, number, total, append(header, piece...)})
	}
	return parts
}

// Request is what the operator's packet brings. All fields are zero for a heartbeat.
type Request struct {
	Reply  *Reply
	Report *Report
	// ReportFrom is the sender of a report that isn't marked as one, which any mobile could have written.
	ReportFrom string
	Logout     bool
}

// Report says what became of a short message.
type Report struct {
	ID    string
	State string // DELIVRD, UNDELIV, or an operator's own, such as MK:0001
}

// Delivered reports whether the mobile has the message.
func (r Report) Delivered() bool { return r.isAny("DELIVRD", "DELIVERED") }

// Pending reports whether the network is still trying.
func (r Report) Pending() bool {
	return r.isAny("ENROUTE", "ACCEPTD", "ACCEPTED", "BUFFRED", "BUFFERED", "SCHEDULED")
}

func (r Report) isAny(states ...string) bool {
	return slices.Contains(states, strings.ToUpper(r.State))
}

// Reply is a short message from a mobile.
type Reply struct {
	ID, From                 string // SMPP has no ID
	Coding                   byte
	Data                     []byte
	Reference, Number, Total int // of a part of a long text
}

// IsPart reports whether the message belongs to a long text.
func (r Reply) IsPart() bool { return r.Total > 1 && r.Number >= 1 && r.Number <= r.Total }

// takeHeader moves the user data header out of Data. A broken header stays there, so that no word is lost.
func (r *Reply) takeHeader() {
	var header tpdu.UserDataHeader
	if n, err := header.UnmarshalBinary(r.Data); err == nil {
		r.Total, r.Number, r.Reference, _ = header.ConcatInfo()
		r.Data = r.Data[n:]
	}
}

// Decode returns the text of a reply's data. Unreadable octets become U+FFFD, so the decoders never fail.
func Decode(coding byte, data []byte) string {
	switch {
	case coding == codingUCS2, coding&^3 == codingUCS2Class:
		data, _ = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder().Bytes(data)
	case coding == codingGBK:
		data, _ = simplifiedchinese.GB18030.NewDecoder().Bytes(data)
	case coding == codingLatin1:
		data, _ = charmap.ISO8859_1.NewDecoder().Bytes(data)
	case coding == codingBinary && len(data) > 0:
		return input.Words(data)
	default: // ASCII by the standard, but some operators put UTF-8 or GBK here
		if text, err := input.Phrase(data); !errors.Is(err, input.ErrEncoding) {
			data = []byte(text)
		}
	}
	return strings.ToValidUTF8(string(data), "\ufffd")
}
