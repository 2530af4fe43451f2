package kv

// timePrefixLen is the length of the table octet and the time with which the keys of a time index begin.
const timePrefixLen = 1 + 8

// Until returns at most limit keys of a time index (a table sorted by time), up to a time in ms. It leaves
// out those for which skip returns true; skip may be nil.
func Until(r Source, t Table, until int64, limit int, skip func(Key) bool) (out []Key) {
	Scan(r, t.Key(), nil, false, func(k Key, _ []byte) bool {
		if len(out) >= limit || int64(k[:timePrefixLen].LastU64()) > until {
			return false
		}
		if skip == nil || !skip(k) {
			out = append(out, append(Key(nil), k...))
		}
		return true
	})
	return out
}

// EachUntil calls f for the keys that Until returns. It stops when the command has used half of its write
// limits. Each call decrements *limit.
func (o *Overlay) EachUntil(t Table, until int64, limit *int, skip func(Key) bool, f func(Key)) {
	for _, k := range Until(o, t, until, *limit, skip) {
		if !o.Roomy() {
			return
		}
		f(k)
		*limit--
	}
}
