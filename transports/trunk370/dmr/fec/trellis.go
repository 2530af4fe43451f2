package fec

import "math/bits"

// The rate 3/4 trellis code of clause B.2.4. Each three bits choose the next of eight states. The transition
// is one of 16 points, sent as two symbols of two bits.

const (
	trellisSteps = 49 // 48 for data, and one that returns to state 0
	states       = 8
)

// trellisPoints has the point for each transition from a state (row) to the next (column): table B.7.
var trellisPoints = [states][states]byte{
	{0, 8, 4, 12, 2, 10, 6, 14},
	{4, 12, 2, 10, 6, 14, 0, 8},
	{1, 9, 5, 13, 3, 11, 7, 15},
	{5, 13, 3, 11, 7, 15, 1, 9},
	{3, 11, 7, 15, 1, 9, 5, 13},
	{7, 15, 1, 9, 5, 13, 3, 11},
	{2, 10, 6, 14, 0, 8, 4, 12},
	{6, 14, 0, 8, 4, 12, 2, 10},
}

// trellisSymbols has the four bits of each point: table B.8.
var trellisSymbols = [16]byte{0x2, 0xA, 0x7, 0xF, 0xE, 0x6, 0xB, 0x3, 0xD, 0x5, 0x8, 0x0, 0x1, 0x9, 0x4, 0xC}

// trellisPlace returns where symbol i of the code is sent. Table B.9 sends the symbols in four turns, and
// each turn takes two of every eight.
func trellisPlace(i int) int {
	turn, pair := i%8/2, i/8
	// 98 symbols are twelve groups of eight, and two that belong to the first turn.
	before := [4]int{0, 26, 50, 74}[turn] // symbols sent in earlier turns
	return before + 2*pair + i%2
}

// EncodeTrellis spreads 18 octets over a burst.
func EncodeTrellis(data [18]byte) (burst [BurstBits]byte) {
	in, state := append(Unpack(data[:]), 0, 0, 0), uint32(0)
	for step := range trellisSteps {
		next := bitsToWord(in[3*step : 3*step+3])
		symbols := wordToBits(uint32(trellisSymbols[trellisPoints[state][next]]), 4)
		copy(burst[2*trellisPlace(2*step):], symbols[:2])
		copy(burst[2*trellisPlace(2*step+1):], symbols[2:])
		state = next
	}
	return burst
}

// DecodeTrellis finds the data whose burst is nearest (Viterbi), and returns the number of bits in which it
// differs.
func DecodeTrellis(burst [BurstBits]byte) (data [18]byte, wrong int) {
	const unreachable = 1 << 20
	// cost counts the wrong bits on the best path to each state. Every path begins in state 0.
	cost := [states]int{1: unreachable, unreachable, unreachable, unreachable, unreachable, unreachable, unreachable}
	var from [trellisSteps][states]byte // the previous state on that path
	for step := range trellisSteps {
		a, b := 2*trellisPlace(2*step), 2*trellisPlace(2*step+1)
		received := byte(bitsToWord([]byte{burst[a], burst[a+1], burst[b], burst[b+1]}))
		var next [states]int
		for to := range states {
			next[to] = unreachable
			for state := range states {
				sum := cost[state] + bits.OnesCount8(received^trellisSymbols[trellisPoints[state][to]])
				if sum < next[to] {
					next[to], from[step][to] = sum, byte(state)
				}
			}
		}
		cost = next
	}
	// Walk back from state 0, where the code ends. The states on the way are the data.
	out, state := make([]byte, 3*trellisSteps), byte(0)
	for step := trellisSteps - 1; step >= 0; step-- {
		copy(out[3*step:], wordToBits(uint32(state), 3))
		state = from[step][state]
	}
	copy(data[:], Pack(out[:len(data)*8]))
	return data, cost[0]
}
