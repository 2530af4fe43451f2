package bits

// Reader reads octets. After the first missing field OK is false, and everything reads as zero.
type Reader struct {
	Rest []byte
	OK   bool
}

// Take reads n octets. They share memory with Rest.
func (r *Reader) Take(n int) []byte {
	r.OK = r.OK && len(r.Rest) >= n
	if !r.OK {
		return make([]byte, n)
	}
	b := r.Rest[:n]
	r.Rest = r.Rest[n:]
	return b
}
