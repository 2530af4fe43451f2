// Package kv reads and writes the records of a state in a key-value store: keys built part by part, typed
// records, and an Overlay that collects the writes of one command.
//
// It knows the store only as the small interface Tx. cluster/store implements it with badger, Memory with a
// map. Package state keeps a site's state with it.
//
// A failure of the store isn't returned by each call. A Source remembers the first one, what is read after it
// is empty, and the caller asks for it at the end: Overlay.Flush and Ask return it.
package kv
