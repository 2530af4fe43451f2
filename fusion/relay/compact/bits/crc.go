package bits

// CRC16 continues a CRC-16 with the CCITT polynomial. Pass 0xffff as sum to begin one.
func CRC16(sum uint16, b []byte) uint16 {
	const polynomial = 0x1021
	for _, o := range b {
		sum ^= uint16(o) << 8
		for range 8 {
			topBit := sum >> 15
			sum = (sum << 1) ^ (topBit * polynomial)
		}
	}
	return sum
}
