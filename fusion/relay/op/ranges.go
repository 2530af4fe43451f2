package op

import (
	"math"
	"slices"
)

// Range is all numbers from Low to High, both included.
type Range struct {
	_         struct{} `cbor:",toarray"`
	Low, High uint64
}

// Ranges is a set of numbers from 1 on, as sorted ranges with gaps between them. The zero value is empty.
// Except for Insert, methods return a new set and don't change the old one.
type Ranges []Range

// Span returns the set of all numbers from low to high.
func Span(low, high uint64) Ranges {
	if low > high {
		return nil
	}
	return Ranges{{Low: low, High: high}}
}

// find returns the index of the first range that ends at n or later.
func (r Ranges) find(n uint64) int {
	i, _ := slices.BinarySearchFunc(r, n, func(x Range, n uint64) int {
		if x.High < n {
			return -1
		}
		return 1
	})
	return i
}

// Has reports whether n is in the set.
func (r Ranges) Has(n uint64) bool {
	i := r.find(n)
	return i < len(r) && r[i].Low <= n
}

// Add returns the set with n added.
func (r Ranges) Add(n uint64) Ranges { return r.Union(Span(n, n)) }

// Insert is Add in place. After an outage a set has thousands of ranges, too many to copy for each number.
func (r *Ranges) Insert(n uint64) {
	i := r.find(n)
	from, to := max(i-1, 0), min(i+1, len(*r))
	*r = slices.Replace(*r, from, to, (*r)[from:to].Add(n)...)
}

// Union returns the numbers that are in either set.
func (r Ranges) Union(s Ranges) Ranges {
	all := make(Ranges, 0, len(r)+len(s))
	for i, j := 0, 0; i < len(r) || j < len(s); {
		var next Range
		if j == len(s) || (i < len(r) && r[i].Low <= s[j].Low) {
			next = r[i]
			i++
		} else {
			next = s[j]
			j++
		}
		// Merge ranges that overlap or touch. The test for MaxUint64 keeps High+1 from overflowing.
		if last := len(all) - 1; last >= 0 && (all[last].High == math.MaxUint64 || next.Low <= all[last].High+1) {
			all[last].High = max(all[last].High, next.High)
		} else {
			all = append(all, next)
		}
	}
	return all
}

// Minus returns the numbers of r that are not in s.
func (r Ranges) Minus(s Ranges) Ranges {
	var out Ranges
	for _, x := range r {
		low, covered := x.Low, false
		for j := s.find(x.Low); j < len(s) && s[j].Low <= x.High && !covered; j++ {
			if s[j].Low > low {
				out = append(out, Range{Low: low, High: s[j].Low - 1})
			}
			covered = s[j].High >= x.High
			low = s[j].High + 1
		}
		if !covered {
			out = append(out, Range{Low: low, High: x.High})
		}
	}
	return out
}

// Within returns the numbers of r that are at most high.
func (r Ranges) Within(high uint64) Ranges {
	if high == math.MaxUint64 {
		return r
	}
	return r.Minus(Span(high+1, math.MaxUint64))
}

// Count returns how many numbers are in the set.
func (r Ranges) Count() uint64 {
	n := uint64(0)
	for _, x := range r {
		n += x.High - x.Low + 1
	}
	return n
}

// Highest returns the highest number of the set, or 0 if it is empty.
func (r Ranges) Highest() uint64 {
	if len(r) == 0 {
		return 0
	}
	return r[len(r)-1].High
}

// Whole returns the number up to which the set has no gap, counting from 1.
func (r Ranges) Whole() uint64 {
	if len(r) == 0 || r[0].Low > 1 {
		return 0
	}
	return r[0].High
}

// check refuses ranges that aren't sorted and separated by gaps.
func (r Ranges) check() error {
	if len(r) > MaxRanges {
		return refuse(ErrTooLarge, "%d ranges", len(r))
	}
	prevHigh := uint64(0)
	for i, x := range r {
		noGapBefore := i > 0 && (prevHigh == math.MaxUint64 || x.Low <= prevHigh+1)
		if x.Low == 0 || x.Low > x.High || noGapBefore {
			return refuse(ErrMalformed, "ranges out of order")
		}
		prevHigh = x.High
	}
	return nil
}
