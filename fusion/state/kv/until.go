package kv

// Until returns the keys of a time index up to a time in ms, except those for which pass is true (nil: none).
func Until(r Source, t Table, until int64, limit int, pass func(Key) bool) (out []Key) {
	Scan(r, t.Key(), nil, false, func(k Key, _ []byte) bool {
		if len(out) >= limit || int64(k[:9].LastU64()) > until {
			return false
		}
		if pass == nil || !pass(k) {
			out = append(out, append(Key(nil), k...))
		}
		return true
	})
	return out
}

// EachUntil calls f for these keys as far as the command has room, and takes them off the limit.
func (o *Overlay) EachUntil(t Table, until int64, limit *int, pass func(Key) bool, f func(Key)) {
	for _, k := range Until(o, t, until, *limit, pass) {
		if !o.Roomy() {
			return
		}
		f(k)
		*limit--
	}
}
