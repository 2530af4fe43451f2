package kv

// Reader reads one consistent state of the store.
type Reader interface {
	// Get returns the value of a key, or nil if it has none. The caller may keep the value but not change it.
	Get(key []byte) ([]byte, error)
	// Scan visits the keys that begin with prefix, in order or in reverse, until visit returns false or an
	// error. It begins at the key from, or the next one that exists; a nil from means the first. Key and
	// value are valid only during visit, which must neither write nor scan.
	Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error
}

// Tx is one transaction on the store. Its own reads see its writes, and all writes take effect together or
// not at all. The caller must not use key and value after it has passed them to Set.
type Tx interface {
	Reader
	Set(key, value []byte) error
	Delete(key []byte) error
}
