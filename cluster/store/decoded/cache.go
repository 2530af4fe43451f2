package decoded

import (
	"bytes"
	"hash/maphash"
	"reflect"
	"sync"
	"sync/atomic"
)

// The sizes of a Cache. Large records have few places, so that it holds at most 8 MiB of octets.
const (
	smallRecord, smallPlaces = 1 << 10, 4096
	largeRecord, largePlaces = 64 << 10, 64
)

// Cache is a kv.DecodeCache. It is safe for concurrent use.
type Cache struct {
	seed    maphash.Seed
	small   [smallPlaces]place
	large   [largePlaces]place
	copiers sync.Map // by reflect.Type
}

// New makes an empty Cache.
func New() *Cache { return &Cache{seed: maphash.MakeSeed()} }

// place holds one of the records whose hashes lead there.
type place struct {
	record atomic.Pointer[cachedRecord]
	missed atomic.Uint64 // the hash that was last sought in vain: most records are read once, and aren't kept
}

type cachedRecord struct {
	data    []byte
	value   reflect.Value // nobody changes it
	unshare unsharer
}

func (c *Cache) placeOf(data []byte) (p *place, hash uint64) {
	if len(data) > largeRecord {
		return nil, 0
	}
	hash = maphash.Bytes(c.seed, data)
	if len(data) <= smallRecord {
		return &c.small[hash%smallPlaces], hash
	}
	return &c.large[hash%largePlaces], hash
}

// Load fills the value that into points to with a copy, if the Cache has these octets as that type.
func (c *Cache) Load(data []byte, into any) bool {
	p, _ := c.placeOf(data)
	if p == nil {
		return false
	}
	x, own := p.record.Load(), reflect.ValueOf(into).Elem()
	if x == nil || x.value.Type() != own.Type() || !bytes.Equal(x.data, data) {
		return false
	}
	own.Set(x.value)
	if x.unshare != nil {
		x.unshare(own)
	}
	return true
}

// Offer keeps a copy of the value that from points to, if it was offered just before too.
func (c *Cache) Offer(data []byte, from any) {
	p, hash := c.placeOf(data)
	if p == nil || p.missed.Swap(hash) != hash {
		return
	}
	value := reflect.ValueOf(from).Elem()
	if copier := c.copierOf(value.Type()); copier.possible {
		p.record.Store(&cachedRecord{data: bytes.Clone(data), value: copier.unshare.copy(value), unshare: copier.unshare})
	}
}

func (c *Cache) copierOf(t reflect.Type) copier {
	known, ok := c.copiers.Load(t)
	if !ok {
		known, _ = c.copiers.LoadOrStore(t, newCopier(t, nil))
	}
	return known.(copier)
}
