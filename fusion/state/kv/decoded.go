package kv

import (
	"bytes"
	"hash/maphash"
	"reflect"
	"sync"
	"sync/atomic"
)

// The sizes of a DecodeCache. Large records have few places, so that it holds at most 8 MiB of octets.
const (
	smallRecord, smallPlaces = 1 << 10, 4096
	largeRecord, largePlaces = 64 << 10, 64
)

// DecodeCache keeps records decoded that are read again and again, such as users, groups and the tree of sites. It
// finds them by their octets, so no write can outdate it. Each caller gets a copy of its own. It is safe for
// concurrent use.
type DecodeCache struct {
	seed    maphash.Seed
	small   [smallPlaces]place
	large   [largePlaces]place
	copiers sync.Map // by reflect.Type
}

// NewDecodeCache makes an empty DecodeCache.
func NewDecodeCache() *DecodeCache { return &DecodeCache{seed: maphash.MakeSeed()} }

// cachingReader is a Reader whose store has a DecodeCache. That may be nil.
type cachingReader interface{ DecodeCache() *DecodeCache }

func decodeCacheOf(r Reader) *DecodeCache {
	if c, ok := r.(cachingReader); ok {
		return c.DecodeCache()
	}
	return nil
}

// place holds one of the records whose hashes lead there.
type place struct {
	record atomic.Pointer[cachedRecord]
	missed atomic.Uint64 // the hash that was last sought in vain: most records are read once, and aren't kept
}

type cachedRecord struct {
	data    []byte
	value   any // a *T that nobody changes
	unshare unsharer
}

func (c *DecodeCache) placeOf(data []byte) (p *place, hash uint64) {
	if c == nil || len(data) > largeRecord {
		return nil, 0
	}
	hash = maphash.Bytes(c.seed, data)
	if len(data) <= smallRecord {
		return &c.small[hash%smallPlaces], hash
	}
	return &c.large[hash%largePlaces], hash
}

// decodeAs is Decode by way of the Source's DecodeCache, if it has one.
func decodeAs[T any](r Source, k, data []byte) (T, bool) {
	c := decodeCacheOf(r)
	p, hash := c.placeOf(data)
	if p != nil {
		if x := p.record.Load(); x != nil && bytes.Equal(x.data, data) {
			if value, sameType := x.value.(*T); sameType {
				return copyOf(value, x.unshare), true
			}
		}
	}
	value := new(T)
	if ok := Decode(r, k, data, value); !ok || p == nil || p.missed.Swap(hash) != hash {
		return *value, ok
	}
	copier := c.copierOf(reflect.TypeFor[T]())
	if !copier.possible {
		return *value, true
	}
	p.record.Store(&cachedRecord{data: bytes.Clone(data), value: value, unshare: copier.unshare})
	return copyOf(value, copier.unshare), true
}

func (c *DecodeCache) copierOf(t reflect.Type) copier {
	known, ok := c.copiers.Load(t)
	if !ok {
		known, _ = c.copiers.LoadOrStore(t, newCopier(t, nil))
	}
	return known.(copier)
}
