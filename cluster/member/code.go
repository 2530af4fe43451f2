package member

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Code is a token that the console gives out for a fresh server. It also fetches the server's settings, so that
// nobody has to write a configuration.
type Code struct {
	Token
	Township bool   // it founds a site below; otherwise it adds a node
	Address  string // of the site's nodes, with commas between them

	Carried *Carried // set if it came in a file
}

// Founding is what a new township gets from the site above.
type Founding struct {
	Site     fusion.Site       `cbor:"1,keyasint"`
	Township state.Township    `cbor:"2,keyasint"`
	People   []state.BookEntry `cbor:"3,keyasint,omitempty"`
	// LastNumber is the highest that people had at the server which this one replaces. New people follow it.
	LastNumber fusion.Number `cbor:"4,keyasint,omitempty"`
	// Former has that server's numbers which the site above knows. It would take a new owner for the old one.
	Former []fusion.Number `cbor:"5,keyasint,omitempty"`
}

// Carried has all that a township needs if it can't reach the site above.
type Carried struct {
	Code     string       `cbor:"1,keyasint"`
	Card     string       `cbor:"2,keyasint"` // of the site above
	Expires  state.Millis `cbor:"3,keyasint"`
	Founding Founding     `cbor:"4,keyasint"`
}

const (
	nodeCodePrefix     = "GTN1."
	townshipCodePrefix = "GTT1."
	filePrefix         = "GTF1."
	replyPrefix        = "GTR1."
)

// MaxFile limits the text of a township's file, and what it unpacks to, in octets.
const MaxFile = 4 << 20

// Refusals of texts that people have pasted.
var (
	ErrBadCode  = fusion.E(fusion.BadRequest, "bad_join_code", "this is no join code, or only a part of one")
	ErrBadReply = fusion.E(fusion.BadRequest, "bad_join_reply", "this is no township's reply, or only a part of one")
)

// String returns the code as people copy it.
func (c Code) String() string {
	if c.Township {
		return townshipCodePrefix + c.body() + "@" + c.Address
	}
	return nodeCodePrefix + c.body() + "@" + c.Address
}

// codeInText finds a code or a township's file among the words with which people pass it on.
var codeInText = regexp.MustCompile(`GT[NTF]1\.[\w-]*(@[\w.:,\[\]-]*\d)?`)

// IsCode reports whether a text has the beginning of a code or of a township's file.
func IsCode(text string) bool { return codeInText.MatchString(input.Compact(text)) }

// ParseCode reads a code, or the text of a township's file.
func ParseCode(text string) (c Code, err error) {
	if text = codeInText.FindString(input.Compact(text)); strings.HasPrefix(text, filePrefix) {
		if c.Carried = new(Carried); unpack(text, filePrefix, c.Carried) != nil {
			return Code{}, ErrBadCode
		}
		text = c.Carried.Code
	}
	prefix := nodeCodePrefix
	if c.Township = c.Carried != nil || strings.HasPrefix(text, townshipCodePrefix); c.Township {
		prefix = townshipCodePrefix
	}
	if c.Token, c.Address, err = parseInvitation(text, prefix); err != nil {
		return Code{}, ErrBadCode
	}
	return c, nil
}

// Write returns the text of the file.
func (c Carried) Write() (string, error) { return pack(filePrefix, c) }

// Parent returns the card of the site above, from a code that came in a file.
func (c Code) Parent() (pki.Card, error) { return c.issuer(c.Carried.Card) }

// Reply returns the text that a township carries back, in place of the request that Enrol sends.
func (c Code) Reply(card string) (string, error) {
	return pack(replyPrefix, EnrolRequest{Version: Version, Site: c.Site, Secret: c.Secret[:], Card: card})
}

// ReadReply returns the enrolment that a township's reply asks for.
func ReadReply(text string) (state.SiteEnrolling, error) {
	var q EnrolRequest
	err := unpack(input.Compact(text), replyPrefix, &q)
	card, cardErr := pki.ReadCard(q.Card)
	if err != nil || cardErr != nil {
		return state.SiteEnrolling{}, ErrBadReply
	}
	hash := sha256.Sum256(q.Secret)
	return state.SiteEnrolling{Hash: hash[:], Peer: PeerOf(card)}, nil
}

// pack uses gzip also for its checksum, since a stick may damage a file.
func pack(prefix string, v any) (string, error) {
	plain, err := command.Marshal(v)
	if err != nil {
		return "", err
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = w.Write(plain)
	err = errors.Join(err, w.Close())
	return prefix + base64.RawURLEncoding.EncodeToString(packed.Bytes()), err
}

func unpack(text, prefix string, into any) error {
	body, ok := strings.CutPrefix(text, prefix)
	if !ok {
		return ErrBadToken
	}
	r, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(body)))
	if err != nil {
		return err
	}
	plain, err := io.ReadAll(io.LimitReader(r, MaxFile)) // a longer one is cut, and then isn't valid CBOR
	if err != nil {
		return err
	}
	return command.Unmarshal(plain, into)
}
