package kv

import (
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion"
)

// Table is the first octet of a key and names the kind of record. Numbers, times and sequence numbers follow
// in big-endian order, so that keys sort by them.
type Table byte

// Key is built part by part.
type Key []byte

// These begin a key.

func (t Table) Key() Key                      { return append(make(Key, 0, 32), byte(t)) }
func (t Table) Of(n fusion.Number) Key        { return t.Key().Number(n) }
func (t Table) OfSite(s fusion.Site) Key      { return t.Key().Site(s) }
func (t Table) OfID(id fusion.ID) Key         { return t.Key().ID(id) }
func (t Table) Named(s string) Key            { return t.Key().Text(s) }
func (t Table) Seq(v uint64) Key              { return t.Key().U64(v) }
func (t Table) At(ms int64, id fusion.ID) Key { return t.Key().Time(ms).ID(id) }

// These append to a key.

func (k Key) Number(n fusion.Number) Key { return binary.BigEndian.AppendUint32(k, uint32(n)) }
func (k Key) Site(s fusion.Site) Key     { return k.Number(fusion.Number(s)) }
func (k Key) U64(v uint64) Key           { return binary.BigEndian.AppendUint64(k, v) }
func (k Key) Time(ms int64) Key          { return k.U64(uint64(max(ms, 0))) }
func (k Key) ID(id fusion.ID) Key        { return append(k, id[:]...) }
func (k Key) Text(s string) Key          { return append(k, s...) }

// These read the last part of a key.

func (k Key) LastNumber() fusion.Number { return fusion.Number(binary.BigEndian.Uint32(k[len(k)-4:])) }
func (k Key) LastSite() fusion.Site     { return fusion.Site(k.LastNumber()) }
func (k Key) LastU64() uint64           { return binary.BigEndian.Uint64(k[len(k)-8:]) }
func (k Key) LastID() fusion.ID         { return fusion.ID(k[len(k)-16:]) }

// Present is the value of a record whose key says everything.
var Present = []byte{1}
