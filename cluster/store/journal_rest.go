package store

import (
	"encoding/binary"
	"hash/crc32"
	"os"
)

// journalRest is what a broken journal has behind its damage, and a state lacks.
type journalRest struct {
	frames []laterFrame
	lost   bool // a transaction that the state lacks is unreadable
}

type laterFrame struct {
	seq     uint64
	content []byte
}

// searchRest looks behind the end of a broken journal for the transactions after last.
func (j *journal) searchRest(end journalEnd, last uint64) (rest journalRest, _ error) {
	if !end.broken {
		return rest, nil
	}
	data, err := os.ReadFile(j.path)
	if err != nil {
		return rest, err
	}
	in := newSummed(data[end.offset:])
	for at := 0; at < len(in.data); {
		seq, content, ok := in.frameAt(at)
		if !ok {
			// The database is written first, so a power cut can only tear a frame that it has.
			rest.lost = rest.lost || (end.usable && end.seq >= last)
			at++
			continue
		}
		if at += frameHeader + len(content); seq == unfinished {
			continue
		}
		if seq > last {
			// The first frame with a number may be only the last part of the first records.
			rest.lost = rest.lost || seq > last+1 || !end.usable
			rest.frames, last = append(rest.frames, laterFrame{seq, content}), seq
		}
		end.usable, end.seq = true, seq
	}
	return rest, nil
}

// summed has the checksums of some prefixes, so that trying a frame at every octet takes linear time.
type summed struct {
	data []byte
	sums []uint32 // of the first 0, sumStep, 2*sumStep, … octets
}

const sumStep = 256

func newSummed(data []byte) summed {
	sums := []uint32{0}
	for at := 0; at+sumStep <= len(data); at += sumStep {
		sums = append(sums, crc32.Update(sums[at/sumStep], crc32.IEEETable, data[at:at+sumStep]))
	}
	return summed{data, sums}
}

// frameAt is readFrame in a time that doesn't grow with the length that the header claims.
func (s summed) frameAt(at int) (seq uint64, content []byte, ok bool) {
	frame := s.data[at:]
	if len(frame) < frameHeader || int64(binary.BigEndian.Uint32(frame[4:])) > int64(len(frame)-frameHeader) {
		return 0, nil, false
	}
	size := frameHeader + int(binary.BigEndian.Uint32(frame[4:]))
	sum := s.sumTo(at+size) ^ shiftSum(s.sumTo(at+4), size-4)
	return binary.BigEndian.Uint64(frame[8:]), frame[frameHeader:size], sum == binary.BigEndian.Uint32(frame)
}

func (s summed) sumTo(end int) uint32 {
	return crc32.Update(s.sums[end/sumStep], crc32.IEEETable, s.data[end-end%sumStep:end])
}

// shiftSum returns what a prefix's checksum adds to the checksum so many octets later, as in zlib's crc32_combine.
func shiftSum(sum uint32, octets int) uint32 {
	const oneOctet = 1 << (31 - 8) // x⁸, since the highest bit is x⁰
	for power := uint32(oneOctet); octets > 0; octets, power = octets/2, multiplySums(power, power) {
		if octets%2 == 1 {
			sum = multiplySums(sum, power)
		}
	}
	return sum
}

// multiplySums multiplies two polynomials modulo that of the checksum.
func multiplySums(a, b uint32) (product uint32) {
	for ; a != 0; a <<= 1 {
		product ^= b * (a >> 31)
		b = b>>1 ^ crc32.IEEE*(b&1)
	}
	return product
}
