package input

// Excerpt makes a text from outside fit for a log or an error: at most 200 octets, without control characters.
func Excerpt(s string) string {
	out := make([]rune, 0, len(s))
	size := 0
	for _, r := range s {
		if r < 0x20 || (r >= 0x7F && r < 0xA0) || r == 0xFFFD { // C0 and C1 controls, DEL, invalid UTF-8
			r = '?'
		}
		size += len(string(r))
		if size > 200 {
			break
		}
		out = append(out, r)
	}
	return string(out)
}
