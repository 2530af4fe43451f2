package kv

// DecodeCache spares decoding the records that are read again and again. It is keyed by their encoded octets, so no
// write can outdate it. Values are pointers, and the cache shares no memory with them.
type DecodeCache interface {
	// Load fills value, if the cache has these octets as that type.
	Load(data []byte, value any) bool
	// Offer says what these octets were decoded to.
	Offer(data []byte, value any)
}

// cachingReader is a Reader whose store has a DecodeCache. That may be nil.
type cachingReader interface{ DecodeCache() DecodeCache }

func decodeCacheOf(r Reader) DecodeCache {
	if c, ok := r.(cachingReader); ok {
		return c.DecodeCache()
	}
	return nil
}

// decodeAs is Decode by way of the Source's DecodeCache, if it has one.
func decodeAs[T any](r Source, k, data []byte) (T, bool) {
	value, c := new(T), decodeCacheOf(r)
	if c != nil && c.Load(data, value) {
		return *value, true
	}
	ok := Decode(r, k, data, value)
	if c != nil && ok {
		c.Offer(data, value)
	}
	return *value, ok
}
