package text

import (
	"bytes"
	"compress/flate"
	_ "embed" // for the text that trains the model
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
)

// training trains version 1 of the model, and must never change. A better text needs a new version with its
// own file.
//
//go:embed model1.txt
var training string

// Limits of a text.
const (
	MaxText    = 16 << 10 // octets of UTF-8 for Encode, and of GB 18030 for Decode
	MaxEncoded = MaxText + 1
)

// The methods and versions of the model. They are the first three bits of an encoded text.
const (
	plain   = 0 // GB 18030 follows
	mixing1 = 1 // version 1 of the model
	deflate = 2 // RFC 1951, with the training text of version 1 as dictionary
)

const (
	methodShift = 5
	endOfText   = 0x80 // no character begins with this octet
	longText    = 256  // from this size in GB 18030 on, deflate may be better than the model
)

// Reasons for refusing a text.
var (
	ErrNotText   = fusion.E(fusion.BadRequest, "text_invalid", "not a text in UTF-8")
	ErrTooLarge  = fusion.E(fusion.BadRequest, "text_too_large", "more than is taken")
	ErrMalformed = fusion.E(fusion.BadRequest, "text_malformed", "not a text as it goes over thin bearers")
	ErrVersion   = fusion.E(fusion.BadRequest, "text_version", "a coder or a version of the model that is not known here")
)

// Coder encodes and decodes texts. It takes 5 MB. Not safe for concurrent use.
type Coder struct {
	charset    *charset
	model      *model
	primed     learnt // the model's state after training, restored after each text
	dictionary []byte
}

// NewCoder makes a Coder, which takes about 50 ms.
func NewCoder() *Coder {
	c := &Coder{charset: newCharset()}
	c.dictionary = c.charset.append(nil, training)
	var lines [][]byte
	for l := range bytes.SplitSeq(c.dictionary, []byte("\n")) {
		if len(l) > 0 {
			lines = append(lines, l)
		}
	}
	c.model = newModel(lines)
	c.primed = c.model.learnt
	return c
}

// Encode encodes a text by the method with the shortest result, at most one octet more than GB 18030.
func (c *Coder) Encode(text string) ([]byte, error) {
	if len(text) > MaxText {
		return nil, fmt.Errorf("a text of %d bytes: %w", len(text), ErrTooLarge)
	}
	if !utf8.ValidString(text) {
		return nil, ErrNotText
	}
	gb := c.charset.append(make([]byte, 0, len(text)+1), text)
	best := append([]byte{plain << methodShift}, gb...)
	if x, ok := c.encodeWithModel(gb, len(best)); ok {
		best = x
	}
	if len(gb) < longText {
		return best, nil
	}
	x, err := c.deflate(gb)
	if err == nil && len(x) < len(best) {
		best = x
	}
	return best, err
}

// Decode decodes a text.
func (c *Coder) Decode(data []byte) (string, error) {
	if len(data) == 0 {
		return "", fmt.Errorf("no bytes: %w", ErrMalformed)
	}
	if len(data) > MaxEncoded {
		return "", fmt.Errorf("a text of %d bytes: %w", len(data), ErrTooLarge)
	}
	var gb []byte
	var err error
	switch data[0] >> methodShift {
	case plain:
		gb = data[1:]
		if data[0] != plain<<methodShift {
			err = fmt.Errorf("bits that are not used: %w", ErrMalformed)
		}
	case mixing1:
		gb, err = c.decodeWithModel(data)
	case deflate:
		gb, err = c.inflate(data)
	default:
		err = fmt.Errorf("coder %d: %w", data[0]>>methodShift, ErrVersion)
	}
	if err != nil {
		return "", err
	}
	text, ok := c.charset.decode(gb)
	if !ok {
		return "", fmt.Errorf("not GB 18030: %w", ErrMalformed)
	}
	return text, nil
}

// encodeWithModel encodes with the model. Ok is false if the result isn't shorter than limit.
func (c *Coder) encodeWithModel(gb []byte, limit int) (out []byte, ok bool) {
	defer c.model.restore(&c.primed)
	e := newEncoder(mixing1)
	c.model.begin()
	for _, o := range append(gb, endOfText) {
		for i := 7; i >= 0; i-- {
			bit := int32(o>>i) & 1
			e.encode(bit, c.model.predict())
			c.model.update(bit)
		}
		if len(e.out) >= limit {
			return nil, false
		}
	}
	out = e.finish()
	return out, len(out) < limit
}

func (c *Coder) decodeWithModel(data []byte) (gb []byte, err error) {
	defer c.model.restore(&c.primed)
	d := newDecoder(data)
	c.model.begin()
	for len(gb) <= MaxText {
		o := byte(0)
		atCharStart := c.model.partialChar == 1 // 1: no octet of a character has come yet
		for range 8 {
			bit := d.decode(c.model.predict())
			c.model.update(bit)
			o = o<<1 | byte(bit)
		}
		if d.pastEnd() {
			return nil, fmt.Errorf("cut short: %w", ErrMalformed)
		}
		if o == endOfText && atCharStart {
			if !d.atEnd() {
				return nil, fmt.Errorf("octets behind the end: %w", ErrMalformed)
			}
			return gb, nil
		}
		gb = append(gb, o)
	}
	return nil, fmt.Errorf("it does not end: %w", ErrTooLarge)
}

func (c *Coder) deflate(gb []byte) ([]byte, error) {
	var out bytes.Buffer
	out.WriteByte(deflate << methodShift)
	w, err := flate.NewWriterDict(&out, flate.BestCompression, c.dictionary)
	if err == nil {
		_, err = w.Write(gb)
		err = errors.Join(err, w.Close())
	}
	return out.Bytes(), err
}

func (c *Coder) inflate(data []byte) ([]byte, error) {
	if data[0] != deflate<<methodShift {
		return nil, fmt.Errorf("bits that are not used: %w", ErrMalformed)
	}
	in := bytes.NewReader(data[1:])
	r := flate.NewReaderDict(in, c.dictionary)
	gb, err := io.ReadAll(io.LimitReader(r, MaxText+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("inflate: %v: %w", err, ErrMalformed)
	case len(gb) > MaxText:
		return nil, fmt.Errorf("inflate: %w", ErrTooLarge)
	case in.Len() > 0:
		return nil, fmt.Errorf("octets behind the end: %w", ErrMalformed)
	}
	return gb, nil
}
