package sipstack

import "strings"

// maxCredentials is the longest header that is read, in octets.
const maxCredentials = 2048

// digestParams calls set for each parameter of `Digest name=value, name="value"…`, with the name in lower
// case. It reports false for another scheme and for text that can't be read.
func digestParams(header string, set func(name, value string)) bool {
	const scheme = "digest "
	header = strings.TrimSpace(header)
	if len(header) > maxCredentials || len(header) < len(scheme) || !strings.EqualFold(header[:len(scheme)], scheme) {
		return false
	}
	for rest := trimmed(header[len(scheme):]); rest != ""; rest = trimmed(rest) {
		name, value, after, ok := nextParam(rest)
		if !ok {
			return false
		}
		set(strings.ToLower(name), value)
		rest = after
	}
	return true
}

func trimmed(list string) string { return strings.TrimLeft(list, " ,\t") }

// nextParam splits off one name=value. A quoted value may contain commas and escapes. A word without a value
// is skipped: some peers write qop=auth,auth-int without quotes.
func nextParam(s string) (name, value, rest string, ok bool) {
	name, s, ok = strings.Cut(s, "=")
	if !ok {
		return "", "", "", false
	}
	name = strings.TrimSpace(name[strings.LastIndexByte(name, ',')+1:]) // skips words without a value
	s = strings.TrimLeft(s, " \t")
	if !strings.HasPrefix(s, `"`) {
		i := strings.IndexAny(s, ", \t")
		if i < 0 {
			i = len(s)
		}
		return name, s[:i], s[i:], true
	}
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '"':
			return name, b.String(), s[i+1:], true
		case '\\':
			i++
			if i == len(s) {
				return "", "", "", false
			}
		}
		b.WriteByte(s[i])
	}
	return "", "", "", false
}

// quoted quotes a value for a header.
func quoted(value string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value) + `"`
}
