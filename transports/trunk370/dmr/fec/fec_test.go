package fec

import (
	"math/bits"
	"math/rand/v2"
	"testing"
)

// The distances are from the standard. A wrong digit in a generator matrix would lower one.
func TestCodesHaveTheDistanceOfTheStandard(t *testing.T) {
	for _, c := range []struct {
		name     string
		code     Block
		distance int
	}{{"Golay (20,8)", Golay20, 7}, {"QR (16,7)", QR16, 6}, {"Hamming (15,11)", hamming15, 3}, {"Hamming (13,9)", hamming13, 3}, {"Hamming (16,11)", hamming16, 4}} {
		least := 99
		for data := uint32(1); data < 1<<c.code.data; data++ {
			least = min(least, bits.OnesCount32(c.code.Encode(data)))
		}
		if least < c.distance {
			t.Errorf("%s has distance %d, want %d", c.name, least, c.distance)
		}
	}
}

func TestBlocksCorrectUpToTheirPower(t *testing.T) {
	for _, c := range []Block{Golay20, QR16, hamming15, hamming13, hamming16} {
		n, data := c.data+c.parity, uint32(0x5A5A5)&(1<<c.data-1)
		for first := range n {
			for second := range n {
				errors := uint32(1)<<first | uint32(1)<<second // one wrong bit if both are the same
				if bits.OnesCount32(errors) > c.correctable {
					continue
				}
				if got, wrong, ok := c.Decode(c.Encode(data) ^ errors); !ok || got != data || wrong != bits.OnesCount32(errors) {
					t.Fatalf("(%d,%d) with errors %x: %x, %d wrong, %v", n, c.data, errors, got, wrong, ok)
				}
			}
		}
	}
	if _, _, ok := hamming16.Decode(hamming16.Encode(5) ^ 0x11); ok {
		t.Error("Hamming (16,11,4) does not notice two wrong bits")
	}
}

// The idle message of annex D: its 96 bits, and the matrix of figure D.1.
func TestBPTCMakesTheIdleMessageOfTheStandard(t *testing.T) {
	info := [12]byte{0xFF, 0x83, 0xDF, 0x17, 0x32, 0x09, 0x4E, 0xD1, 0xE7, 0xCD, 0x8A, 0x91}
	matrix := "000111111110100" + "100000111101101" + "111110001011101" + "110011001000101" + "000100101000111" + "111011010001101" +
		"111100111110010" + "001101100011101" + "010100100010101" + "010011100100011" + "101100111101100" + "001000010000100" + "010010101110110"
	burst := EncodeBPTC(info)
	for i := range matrix {
		if got := burst[(i+1)*bptcStep%BurstBits] + '0'; got != matrix[i] {
			t.Fatalf("row %d, column %d is %c, want %c", i/15+1, i%15+1, got, matrix[i])
		}
	}
}

func TestBPTCCorrectsScatteredAndBunchedBits(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for round := range 500 {
		var info [12]byte
		for i := range info {
			info[i] = byte(rng.Uint32())
		}
		burst := EncodeBPTC(info)
		if round%2 == 0 { // two wrong bits anywhere
			for range 2 {
				burst[rng.IntN(BurstBits)] ^= 1
			}
		} else { // a fade of 8 bits, which the interleaver is made for
			for i, at := 0, rng.IntN(BurstBits-8); i < 8; i++ {
				burst[at+i] ^= 1
			}
		}
		if got, _, ok := DecodeBPTC(burst); !ok || got != info {
			t.Fatalf("round %d: %x became %x, %v", round, info, got, ok)
		}
	}
}

func TestEmbeddedLinkControlSurvivesTwoBitsInOneRow(t *testing.T) {
	lc := [9]byte{0, 0, 0x20, 0, 0x03, 0xE9, 0, 0x1F, 0x41}
	whole := EncodeEmbedded(lc)
	for a := range 128 {
		// Two bits in the same row, or the same bit twice.
		for _, b := range []int{a, (a + 8) % 128, (a + 40) % 128} {
			broken := whole
			broken[a/32][a/8%4] ^= 0x80 >> (a % 8)
			if b != a {
				broken[b/32][b/8%4] ^= 0x80 >> (b % 8)
			}
			if got, _, ok := DecodeEmbedded(broken); !ok || got != lc {
				t.Fatalf("with bits %d and %d wrong: %x, %v", a, b, got, ok)
			}
		}
	}
	broken := whole
	broken[0][0] ^= 0xC0
	broken[1][0] ^= 0xC0
	if got, _, ok := DecodeEmbedded(broken); ok && got != lc {
		t.Errorf("two broken rows gave %x", got)
	}
}

func TestReedSolomonCorrectsOneOctetAndKnowsItsMask(t *testing.T) {
	lc := [9]byte{3, 0, 0, 0x00, 0x27, 0x06, 0x30, 0xB4, 0x3C}
	for at := range 12 {
		for _, flip := range []byte{1, 0x80, 0xFF} {
			word := EncodeRS(lc, MaskVoiceHeader)
			word[at] ^= flip
			if got, wrong, ok := DecodeRS(word, MaskVoiceHeader); !ok || got != lc || wrong != 1 {
				t.Fatalf("octet %d: %x, %d wrong, %v", at, got, wrong, ok)
			}
		}
	}
	if _, _, ok := DecodeRS(EncodeRS(lc, MaskVoiceHeader), MaskTerminator); ok {
		t.Error("a header is taken for a terminator")
	}
}

func TestTrellisCorrects(t *testing.T) {
	data := [18]byte([]byte("rate 3/4 carries18"))
	whole := EncodeTrellis(data)
	if got, wrong := DecodeTrellis(whole); got != data || wrong != 0 {
		t.Fatalf("%q, %d wrong", got, wrong)
	}
	for at := range BurstBits {
		broken := whole
		broken[at] ^= 1
		if got, wrong := DecodeTrellis(broken); got != data || wrong != 1 {
			t.Fatalf("bit %d: %q, %d wrong", at, got, wrong)
		}
	}
	for at := 0; at+60 < BurstBits; at += 7 { // three wrong bits, far apart
		broken := whole
		broken[at] ^= 1
		broken[at+30] ^= 1
		broken[at+60] ^= 1
		if got, _ := DecodeTrellis(broken); got != data {
			t.Fatalf("bits %d, %d, %d: %q", at, at+30, at+60, got)
		}
	}
}

func TestChecksums(t *testing.T) {
	// CRC-16 of "123456789" with polynomial 1021 and start value 0 is 31C3 (XMODEM). DMR inverts it.
	digits := []byte("123456789")
	if got := CRC16(digits); got != ^uint16(0x31C3) {
		t.Errorf("CRC-16 is %04X", got)
	}
	// CRC-32 with polynomial 04C11DB7 and start value 0, not reflected. The standard swaps the octets of each
	// pair.
	if got := CRC32([]byte("21436587")); got != remainder(0x04C11DB7, 32, []byte("12345678"), 64) {
		t.Errorf("CRC-32 is %08X", got)
	}
	if CRC9(digits, 1) == CRC9(digits, 2) {
		t.Error("CRC-9 does not cover the serial number")
	}
}

func FuzzBPTC(f *testing.F) {
	f.Add(make([]byte, 25))
	f.Fuzz(func(t *testing.T, b []byte) {
		var burst [BurstBits]byte
		copy(burst[:], Unpack(b))
		info, _, ok := DecodeBPTC(burst)
		if again, _, whole := DecodeBPTC(EncodeBPTC(info)); ok && (!whole || again != info) {
			t.Fatalf("%x is not stable", info)
		}
		data, wrong := DecodeTrellis(burst)
		if again, rest := DecodeTrellis(EncodeTrellis(data)); again != data || rest != 0 || wrong > BurstBits {
			t.Fatalf("%x is not stable", data)
		}
	})
}
