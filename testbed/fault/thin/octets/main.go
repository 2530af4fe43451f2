package main

import (
	"bufio"
	"bytes"
	"crypto/ecdh"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// incarnation is the incarnation of the sending site: a counter in the upper 32 bits, any bits below.
const incarnation = 1<<32 | 7

func main() {
	if err := write(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// write reads one message from each line. It prints the compressed text and the thin bearer's frame in hex.
// Keys and times are fixed, so that a test can compare the output of two kinds of processors.
func write(messages io.Reader, to io.Writer) error {
	own, err := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{1}, 32))
	if err != nil {
		return err
	}
	other, err := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{2}, 32))
	if err != nil {
		return err
	}
	key, _, err := compact.Keys(1, own, 2, other.PublicKey().Bytes()) // the key from site 1 to site 2
	if err != nil {
		return err
	}
	coder := text.NewCoder()
	sealer := compact.NewSealer(compact.Context{From: 1, To: 2, Incarnation: incarnation, Key: key}, coder)
	lines := bufio.NewScanner(messages)
	for seq := uint64(1); lines.Scan(); seq++ {
		code, err := coder.Encode(lines.Text())
		if err != nil {
			return err
		}
		frame, err := frameOf(sealer, seq, lines.Text())
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(to, "%x %x\n", code, frame); err != nil {
			return err
		}
	}
	return lines.Err()
}

// frameOf returns the frame for a message from the first site's first unit to the second site's.
func frameOf(s *compact.Sealer, seq uint64, words string) ([]byte, error) {
	const senderKey, recipientsKey, textKey = 1, 3, 4
	payload, err := command.Marshal(map[int]any{senderKey: fusion.NewNumber(1, 1),
		recipientsKey: []fusion.Number{fusion.NewNumber(2, 1)}, textKey: words})
	if err != nil {
		return nil, err
	}
	at := time.Date(2026, 8, 1, 5, 30, 0, 0, time.UTC)
	ackedTo := seq - 1
	return s.Op(at, &op.Op{
		ID:          compact.ThinID(1, incarnation, 2, seq),
		Origin:      1,
		Incarnation: incarnation,
		HLC:         uint64(clock.At(at.UnixMilli())),
		At:          at.UnixMilli(),
		Type:        op.MessageSent,
		Version:     1,
		Precedence:  uint8(fusion.Flash),
		Audience:    []op.Sequence{{Site: 2, Seq: seq}},
		Payload:     payload,
	}, ackedTo)
}
