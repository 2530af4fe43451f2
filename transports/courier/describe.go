package courier

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Describe prints what anybody can read in a file: its sender, destinations, time and size.
func Describe(path string, out io.Writer) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	r, err := NewReader(f)
	if err != nil {
		return err
	}
	count, octets := make(map[fusion.Site]uint32), make(map[fusion.Site]int)
	var first Header
	for {
		h, p, err := r.Next()
		if h.Number == 1 {
			first = h
		}
		if err == nil {
			if h.Dest == memberEnvelopes {
				h.Dest = memberLetters
			}
			count[h.Dest] += h.Count
			octets[h.Dest] += len(p.Sealed)
			continue
		}
		// The file is at its end, or damaged from here on. Either way, print what was read.
		fmt.Fprintf(out, "from site %d, %s\n", first.From, time.UnixMilli(first.At).Format(time.DateTime))
		for _, s := range slices.Sorted(maps.Keys(count)) {
			switch s {
			case endOfFile, memberKeys:
			case memberLetters:
				fmt.Fprintf(out, "  for any member of the tree to pass on: %d octets, sealed\n", octets[s])
			default:
				fmt.Fprintf(out, "  for site %d: %d bundles, %d octets, sealed\n", s, count[s], octets[s])
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}
}
