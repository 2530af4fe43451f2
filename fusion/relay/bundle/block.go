package bundle

// BlockType says what a block is (RFC 9171 §9.1).
type BlockType uint64

// The block types that this package knows.
const (
	PayloadBlock         BlockType = 1
	PreviousNodeBlock    BlockType = 6
	AgeBlock             BlockType = 7
	HopCountBlock        BlockType = 10
	IntegrityBlock       BlockType = 11  // RFC 9172
	ConfidentialityBlock BlockType = 12  // RFC 9172
	QoSBlock             BlockType = 193 // ION's class of service, from the private range
	PrecedenceBlock      BlockType = 214 // ours, from the private range
)

// single reports whether a bundle may have only one block of the type.
func (t BlockType) single() bool {
	switch t {
	case PayloadBlock, PreviousNodeBlock, AgeBlock, HopCountBlock, QoSBlock, PrecedenceBlock:
		return true
	}
	return false
}

// BlockFlags are the block processing control flags (RFC 9171 §4.2.4). Unknown ones are kept.
type BlockFlags uint64

// The block processing control flags.
const (
	Replicate        BlockFlags = 1 << 0 // copy it into every fragment
	ReportIfUnknown  BlockFlags = 1 << 1
	DeleteIfUnknown  BlockFlags = 1 << 2 // delete the bundle
	DiscardIfUnknown BlockFlags = 1 << 4 // remove the block

	knownBlockFlags = Replicate | ReportIfUnknown | DeleteIfUnknown | DiscardIfUnknown
)

// Fixed block numbers.
const (
	PrimaryNumber = 0 // the primary block, as the target of a security operation
	PayloadNumber = 1
)

// Block is a canonical block (RFC 9171 §4.3.2).
type Block struct {
	Type   BlockType
	Number uint64 // unique in its bundle; the payload's is 1
	Flags  BlockFlags
	CRC    CRCType
	Data   []byte // depends on the type
}

// block reads a canonical block.
func (r *reader) block() Block {
	from := r.pos
	l := r.array()
	b := Block{Type: BlockType(r.next(&l).uint()), Number: r.next(&l).uint()}
	b.Flags = BlockFlags(r.next(&l).uint())
	b.CRC = r.next(&l).crcType()
	b.Data = r.next(&l).bytes()
	r.crc(b.CRC, &l, from)
	return b
}

// append writes the block.
func (b *Block) append(dst []byte) []byte {
	from := len(dst)
	fields := 5
	if b.CRC != NoCRC {
		fields++
	}
	dst = appendUint(appendUint(appendArray(dst, fields), uint64(b.Type)), b.Number)
	dst = appendUint(appendUint(dst, uint64(b.Flags)), uint64(b.CRC))
	return b.CRC.appendCRC(appendBytes(dst, b.Data), from)
}

// appendHeader writes the part of a block besides its data that signatures cover. Unknown flags count as 0
// (RFC 9172 §4, RFC 9173 §3.7).
func (b *Block) appendHeader(dst []byte) []byte {
	return appendUint(appendUint(appendUint(dst, uint64(b.Type)), b.Number), uint64(b.Flags&knownBlockFlags))
}
