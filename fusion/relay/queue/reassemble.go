package queue

import (
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

// letterFragmentLimits limits the fragments that are kept. Only bearers and foreign nodes fragment bundles.
func letterFragmentLimits() bundle.Hold {
	return bundle.Hold{Payload: 1 << 20, Octets: 16 << 20, Bundles: 256, Parts: 2048, WaitMS: 10 * 60 * 1000}
}

// fileFragmentLimits is the same for attachments and recordings. A piece that isn't complete soon is
// requested again.
func fileFragmentLimits() bundle.Hold {
	return bundle.Hold{Payload: 2 * maxChunk, Octets: 8 << 20, Bundles: 512, Parts: 256, WaitMS: 30 * 1000}
}

// reassemble reassembles fragmented bundles and returns others unchanged. It returns nil while fragments are
// missing, or if they were refused. A fragment is confirmed once it is in memory, because some senders wait
// for that before the next one. If this node fails, the origin repeats the whole bundle.
func (q *Letters) reassemble(a Arrived) (whole []byte, fragmented bool) {
	b, err := bundle.Decode(a.Bundle, bundle.Limits{})
	if err != nil || !b.Primary.Is(bundle.IsFragment) {
		return a.Bundle, false
	}
	now := bundle.DTNTimeOf(q.now)
	reassembler, wait := q.letterFragments, letterFragmentLimits().WaitMS
	if q.isFileMessage(b) {
		reassembler, wait = q.fileFragments, fileFragmentLimits().WaitMS
	}
	reassembler.Expire(now)
	joined, err := reassembler.Add(b, now, wait)
	if errors.Is(err, bundle.ErrOverlap) { // repeated by an older release, which encrypts anew each time
		reassembler.Forget(b)
		joined, err = reassembler.Add(b, now, wait)
	}
	if err == nil && joined != nil {
		whole, err = joined.Append(nil)
	}
	if err != nil {
		q.rejected[fusion.ReasonOf(err)]++
		q.feed(Reject{Link: a.Link, Transfer: a.Transfer, Later: errors.Is(err, bundle.ErrFull)})
		return nil, true
	}
	q.feed(Taken{Link: a.Link, Transfer: a.Transfer})
	return whole, true
}
