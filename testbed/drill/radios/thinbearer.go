package radios

import (
	"bytes"
	"context"
	"crypto/ecdh"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// BenchThin measures everything about a thin bearer: overhead, texts, and the traffic of an idle link.
func BenchThin(ctx context.Context, d *harness.Drill) error {
	return errors.Join(thinFrames(d), BenchText(ctx, d), flashIdle(d))
}

// The sample's place in the sequence of ops between two sites.
const (
	sampleSeq        = 700 // the sample op's own number
	sampleAckedTo    = 690 // the sender has acknowledgements up to here
	sampleReceivedTo = 695 // the receiver has all ops up to here
)

const receiverIncarnation = 1

// thinSample returns a message from a field terminal, between the highest site numbers.
func thinSample(from, to fusion.Site, incarnation uint64, at time.Time, words string) (*op.Op, error) {
	const senderKey, recipientsKey, textKey = 1, 3, 4
	payload, err := op.MarshalPayload(map[int]any{senderKey: fusion.NewNumber(from, 9998),
		recipientsKey: []fusion.Number{fusion.NewNumber(to, 9999)}, textKey: words})
	return &op.Op{ID: compact.ThinID(from, incarnation, to, sampleSeq), Origin: from, Incarnation: incarnation,
		HLC: uint64(clock.At(at.UnixMilli())), At: at.UnixMilli(), Type: op.MessageSent, Version: 1,
		Precedence: uint8(fusion.Flash), Lifetime: 72 * 3600,
		Audience: []op.Sequence{{Site: to, Seq: sampleSeq}}, Payload: payload}, err
}

// thinFrames reports the overhead on 100 octets of text, and on a bundle of 100 octets. Each frame must
// expand to the original.
func thinFrames(d *harness.Drill) error {
	const from, to, incarnation = fusion.MaxSite - 1, fusion.MaxSite, 9<<32 | 0xcafe
	own, err1 := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{1}, 32))
	peer, err2 := ecdh.X25519().NewPrivateKey(bytes.Repeat([]byte{2}, 32))
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	key, _, err := compact.Keys(from, own, to, peer.PublicKey().Bytes())
	if err != nil {
		return err
	}
	words := string(bytes.Repeat([]byte("x7K?"), 25)) // 100 octets
	now, coder := time.Unix(time.Now().Unix(), 0), text.NewCoder()
	o, err := thinSample(from, to, incarnation, now, words)
	if err != nil {
		return err
	}
	code, err := coder.Encode(words)
	if err != nil {
		return err
	}
	for _, shortTag := range []bool{false, true} { // a short authentication tag has 4 octets
		ctx := compact.Context{From: from, To: to, Incarnation: incarnation, Key: key, ShortTag: shortTag}
		frame, err := compact.NewSealer(ctx, coder).Op(now, o, sampleAckedTo)
		if err != nil {
			return err
		}
		opener := compact.NewOpener(ctx, receiverIncarnation, coder, op.Span(1, sampleReceivedTo))
		got, err := opener.Open(now.Add(time.Minute), frame)
		if err != nil || got.Op.ID != o.ID || !bytes.Equal(got.Op.Payload, o.Payload) {
			return fmt.Errorf("the frame expands to %+v: %v", got.Op, err)
		}
		name, limit := "frame_overhead", 17.0
		if shortTag {
			name, limit = "frame_overhead_tag_4", 13
		}
		d.AtMost(name, float64(len(frame)-len(code)), limit)
	}
	return thinBundle(d, compact.Context{From: from, To: to, Incarnation: incarnation, Key: key}, now)
}

func thinBundle(d *harness.Drill, ctx compact.Context, now time.Time) error {
	b := harness.BundleSample(now) // its payload has 100 octets
	raw, err := b.Append(nil)
	if err != nil {
		return err
	}
	const service = 7
	b.Primary.Source = bundle.IPN(uint32(ctx.From), service)
	b.Primary.Destination = bundle.IPN(uint32(ctx.To), service)
	b.Primary.ReportTo = bundle.Site(ctx.From)
	b.SetPrecedence(fusion.Flash)
	frame, err := compact.NewSealer(ctx, nil).Bundle(now, b)
	if err != nil {
		return err
	}
	got, err := compact.NewOpener(ctx, receiverIncarnation, nil, nil).Open(now.Add(time.Minute), frame)
	if err != nil || !bytes.Equal(got.Bundle.Payload(), b.Payload()) {
		return fmt.Errorf("the frame expands to another bundle: %v", err)
	}
	d.Figure("bundle_overhead_rfc9171", float64(len(raw)-100))
	d.AtMost("bundle_overhead", float64(len(frame)-100), 17)
	return nil
}
