package sites

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"runtime"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// BenchBundle measures bundles of 100 octets: their overhead, and the CPU time and allocations to encode and
// decode them.
func BenchBundle(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rounds := fs.Int("rounds", 9, "of which the median is taken")
	return func(ctx context.Context) error {
		if *rounds < 1 {
			return errors.New("bench bundle: -rounds at least 1")
		}
		now := time.Now()
		if err := bundleSizes(d, now); err != nil {
			return err
		}
		b := harness.BundleSample(now)
		raw, err := b.Append(nil)
		if err != nil {
			return err
		}
		primary, payload := b.Primary, b.Payload()
		encode, err1 := measureCost(ctx, d, *rounds, func() error {
			_, err := bundle.New(primary, payload).Append(nil)
			return err
		})
		decode, err2 := measureCost(ctx, d, *rounds, func() error {
			_, err := bundle.Decode(raw, bundle.Limits{})
			return err
		})
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		d.AtMost("encode_us", encode.us, 2)
		d.AtMost("decode_us", decode.us, 2)
		d.Figure("encode_allocs", encode.allocs)
		d.Figure("decode_allocs", decode.allocs)
		d.AtMost("allocs", max(encode.allocs, decode.allocs), 9)
		if err := bundleSecurity(ctx, d, *rounds, now); err != nil {
			return err
		}
		return bundleTCPCL(ctx, d, *rounds)
	}
}

// bundleSizes reports the overhead on 100 octets, and what precedence and security add.
func bundleSizes(d *harness.Drill, now time.Time) error {
	size := func(change func(b *bundle.Bundle) error) (float64, error) {
		b := harness.BundleSample(now)
		if err := change(b); err != nil {
			return 0, err
		}
		raw, err := b.Append(nil)
		return float64(len(raw) - 100), err
	}
	signing, sealing := bundleKeys()
	bare, err := size(func(*bundle.Bundle) error { return nil })
	if err != nil {
		return err
	}
	d.AtMost("overhead", bare, 56)
	for _, c := range []struct {
		name   string
		change func(b *bundle.Bundle) error
	}{
		{"overhead_crc32c_primary", func(b *bundle.Bundle) error {
			b.Primary.CRC, b.Blocks[0].CRC = bundle.CRC32C, bundle.NoCRC
			return nil
		}},
		{"more_for_precedence", func(b *bundle.Bundle) error { b.SetPrecedence(fusion.Flash); return nil }},
		{"more_for_hop_count", func(b *bundle.Bundle) error { b.SetHops(30, 0); return nil }},
		{"more_for_ion_qos", func(b *bundle.Bundle) error { b.SetQoS(fusion.Flash); return nil }},
		{"more_for_signature", func(b *bundle.Bundle) error { return signing.Sign(b, bundle.PayloadNumber) }},
		{"more_for_seal", func(b *bundle.Bundle) error { return sealing.Seal(b, bundle.PayloadNumber) }},
	} {
		v, err := size(c.change)
		if err != nil {
			return err
		}
		if c.name != "overhead_crc32c_primary" { // the others are reported as what they add
			v -= bare
		}
		d.Figure(c.name, v)
	}
	return nil
}

// bundleKeys returns fixed keys: their value doesn't matter here.
func bundleKeys() (bundle.Integrity, bundle.Confidentiality) {
	here := bundle.Site(fusion.MaxSite - 1)
	return bundle.Integrity{Source: here, Key: bytes.Repeat([]byte{1}, 32)}, bundle.Confidentiality{Source: here, Key: bytes.Repeat([]byte{2}, 32)}
}

// bundleSecurity reports the CPU time to sign, verify, seal and open a bundle. Encoding isn't part of it.
func bundleSecurity(ctx context.Context, d *harness.Drill, rounds int, now time.Time) error {
	signing, sealing := bundleKeys()
	signed, sealed := harness.BundleSample(now), harness.BundleSample(now)
	if err := errors.Join(signing.Sign(signed, bundle.PayloadNumber), sealing.Seal(sealed, bundle.PayloadNumber)); err != nil {
		return err
	}
	keys := func(op bundle.Operation) [][]byte {
		if op.Service == bundle.IntegrityBlock {
			return [][]byte{signing.Key}
		}
		return [][]byte{sealing.Key}
	}
	for _, c := range []struct {
		name string
		work func() error
	}{
		{"sign_us", func() error { return signing.Sign(harness.BundleSample(now), bundle.PayloadNumber) }},
		{"verify_us", func() error { _, err := signed.Verify(keys); return err }},
		{"seal_us", func() error { return sealing.Seal(harness.BundleSample(now), bundle.PayloadNumber) }},
		{"open_us", func() error { _, err := sealed.Clone().Accept(keys); return err }},
	} {
		v, err := measureCost(ctx, d, rounds, c.work)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		d.Figure(c.name, v.us)
	}
	return nil
}

// cost is the CPU time and the allocations of one operation.
type cost struct{ us, allocs float64 }

// opsPerRound is the number of operations in one round.
const opsPerRound = 50000

// measureCost returns the median of all rounds, in CPU time of this process. So other load on the machine
// isn't counted.
func measureCost(ctx context.Context, d *harness.Drill, rounds int, work func() error) (cost, error) {
	var us []float64
	var allocs float64
	for range rounds {
		if err := ctx.Err(); err != nil {
			return cost{}, err
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := harness.CPUTime()
		for range opsPerRound {
			if err := work(); err != nil {
				return cost{}, err
			}
		}
		end := harness.CPUTime()
		runtime.ReadMemStats(&after)
		us = append(us, float64((end-start).Nanoseconds())/1000/opsPerRound)
		allocs = float64(after.Mallocs-before.Mallocs) / opsPerRound
	}
	return cost{us: hearing.Quantile(us, 0.5), allocs: allocs}, nil
}
