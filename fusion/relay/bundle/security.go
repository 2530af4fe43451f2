package bundle

import (
	"fmt"
	"slices"
)

// Bundle security (RFC 9172) has two kinds of block: a BIB (IntegrityBlock) signs other blocks, and a BCB
// (ConfidentialityBlock) encrypts them. A protected block is a target, and the protection of one target is an
// operation. A context is the algorithm. This file has what both kinds share.

// Security contexts (RFC 9173 §6.1).
const (
	contextHMAC = 1 // BIB-HMAC-SHA2
	contextGCM  = 2 // BCB-AES-GCM
)

// Scope is what a security operation covers besides its target's data (RFC 9173 §3.3.3, §4.3.4).
type Scope uint16

// The parts of a scope.
const (
	ScopePrimary  Scope = 1 << 0 // the primary block
	ScopeTarget   Scope = 1 << 1 // type, number and flags of the target
	ScopeSecurity Scope = 1 << 2 // type, number and flags of the security block

	scopeAll = ScopePrimary | ScopeTarget | ScopeSecurity
)

// maxOperations limits the targets, the parameters and the results of one security block.
const maxOperations = 64

// field is a parameter or result of a security context, with its original CBOR.
type field struct {
	id  uint64
	raw []byte
}

// security is an abstract security block (RFC 9172 §3.6).
type security struct {
	targets []uint64
	context int64
	source  EID
	altForm bool // how source was encoded: see appendEID
	params  []field
	results [][]field // for each target
}

// paramsPresent is the flag that says that there are parameters.
const paramsPresent = 1

// parseSecurity decodes a security block's data: consecutive items without an array around them.
func parseSecurity(data []byte) (*security, error) {
	r := &reader{buf: data}
	s := &security{}
	for l := r.array(); r.more(&l); {
		s.targets = append(s.targets, r.uint())
		r.checkCount(len(s.targets))
	}
	s.context = r.int()
	flags := r.uint()
	s.source, s.altForm = r.eid()
	if flags&paramsPresent != 0 {
		s.params = r.fields()
	}
	for l := r.array(); r.more(&l); {
		s.results = append(s.results, r.fields())
		r.checkCount(len(s.results))
	}
	if err := r.done(); err != nil {
		return nil, refuse(ErrSecurity, "%v", err)
	}
	if len(s.targets) == 0 || len(s.targets) != len(s.results) {
		return nil, refuse(ErrSecurity, "%d targets, results for %d", len(s.targets), len(s.results))
	}
	return s, nil
}

func (r *reader) checkCount(n int) {
	if n > maxOperations {
		r.fail(ErrTooLarge, "over %d", maxOperations)
	}
}

// fields reads an array of [id, value].
func (r *reader) fields() []field {
	var all []field
	for l := r.array(); r.more(&l); {
		pair := r.array()
		f := field{id: r.next(&pair).uint()}
		f.raw = r.next(&pair).item()
		r.end(&pair)
		all = append(all, f)
		r.checkCount(len(all))
	}
	return all
}

func appendFields(dst []byte, all []field) []byte {
	dst = appendArray(dst, len(all))
	for _, f := range all {
		dst = append(appendUint(appendArray(dst, 2), f.id), f.raw...)
	}
	return dst
}

func (s *security) append(dst []byte) []byte {
	dst = appendArray(dst, len(s.targets))
	for _, t := range s.targets {
		dst = appendUint(dst, t)
	}
	dst = appendInt(dst, s.context)
	if s.params == nil {
		dst = appendEID(appendUint(dst, 0), s.source, s.altForm)
	} else {
		dst = appendFields(appendEID(appendUint(dst, paramsPresent), s.source, s.altForm), s.params)
	}
	dst = appendArray(dst, len(s.results))
	for _, fields := range s.results {
		dst = appendFields(dst, fields)
	}
	return dst
}

// readUintField reads a field that is an unsigned integer, or returns def if it is missing.
func readUintField(all []field, id, def uint64) (uint64, error) {
	raw, err := findField(all, id)
	if raw == nil || err != nil {
		return def, err
	}
	r := reader{buf: raw}
	n := r.uint()
	if err := r.done(); err != nil {
		return 0, refuse(ErrSecurity, "field %d: %v", id, err)
	}
	return n, nil
}

// readBytesField reads a field that is a byte string, or returns nil if it is missing.
func readBytesField(all []field, id uint64) ([]byte, error) {
	raw, err := findField(all, id)
	if raw == nil || err != nil {
		return nil, err
	}
	r := reader{buf: raw}
	b := r.bytes()
	if err := r.done(); err != nil {
		return nil, refuse(ErrSecurity, "field %d: %v", id, err)
	}
	return b, nil
}

// findField returns the field with an ID. There must not be two.
func findField(all []field, id uint64) (raw []byte, err error) {
	for _, f := range all {
		if f.id != id {
			continue
		}
		if raw != nil {
			return nil, refuse(ErrSecurity, "field %d twice", id)
		}
		raw = f.raw
	}
	return raw, nil
}

// scope reads the scope flags. An operation with unknown flags can't be checked.
func (s *security) scope(id uint64) (Scope, error) {
	n, err := readUintField(s.params, id, uint64(scopeAll))
	if err == nil && n > uint64(scopeAll) {
		err = refuse(ErrSecurity, "scope %#x", n)
	}
	return Scope(n), err
}

// Operation is one security operation in a bundle: a service on a target.
type Operation struct {
	Block   uint64    // number of the security block
	Service BlockType // IntegrityBlock or ConfidentialityBlock
	Target  uint64    // block number; PrimaryNumber is the primary block
	Source  EID       // the node that claims to have added it
}

// Keys returns the keys that may fit an operation. There may be several while keys change.
type Keys func(op Operation) [][]byte

// Result is the result of a security operation.
type Result uint8

// The results.
const (
	Passed      Result = iota // the signature is good, or the block was decrypted
	Forged                    // no key fits the signature or tag
	NoKey                     // not checked: we have no key
	Unsupported               // not checked: unknown security context or variant
	Hidden                    // not checked: the target or signature is encrypted for another node
	Missing                   // not checked: the target was removed
	Malformed                 // violates RFC 9173
)

var resultNames = [...]string{"passed", "forged", "no_key", "unsupported", "hidden", "missing", "malformed"}

func (r Result) String() string {
	if int(r) < len(resultNames) {
		return resultNames[r]
	}
	return fmt.Sprintf("result(%d)", uint8(r))
}

// Outcome is an operation with its result.
type Outcome struct {
	Operation
	Result Result
}

// securityBlock is a decoded security block.
type securityBlock struct {
	block uint64
	kind  BlockType
	*security
}

// securityBlocks decodes all security blocks and checks that they don't conflict (RFC 9172 §3.2, §3.7–3.9).
func (b *Bundle) securityBlocks() ([]securityBlock, error) {
	var all []securityBlock
	encrypted := b.encryptedBlocks()
	for i := range b.Blocks {
		c := &b.Blocks[i]
		if c.Type != IntegrityBlock && c.Type != ConfidentialityBlock {
			continue
		}
		if c.Type == IntegrityBlock && encrypted[c.Number] {
			continue
		}
		s, err := parseSecurity(c.Data)
		if err != nil {
			return nil, fmt.Errorf("block %d: %w", c.Number, err)
		}
		all = append(all, securityBlock{c.Number, c.Type, s})
	}
	return all, b.checkTargets(all)
}

// encryptedBlocks returns the numbers of encrypted blocks. It ignores malformed security blocks, which
// securityBlocks reports.
func (b *Bundle) encryptedBlocks() map[uint64]bool {
	all := map[uint64]bool{}
	for i := range b.Blocks {
		if b.Blocks[i].Type != ConfidentialityBlock {
			continue
		}
		s, err := parseSecurity(b.Blocks[i].Data)
		if err != nil {
			continue
		}
		for _, t := range s.targets {
			all[t] = true
		}
	}
	return all
}

func (b *Bundle) checkTargets(all []securityBlock) error {
	type operation struct {
		kind   BlockType
		target uint64
	}
	seen := map[operation]bool{}
	for _, g := range all {
		for _, t := range g.targets {
			op := operation{g.kind, t}
			if seen[op] {
				return refuse(ErrSecurity, "two operations of type %d on block %d", g.kind, t)
			}
			seen[op] = true
			if !b.canTarget(g.kind, t) && (t == PrimaryNumber || b.Block(t) != nil) { // a removed target is no error
				return refuse(ErrSecurity, "an operation of type %d on block %d", g.kind, t)
			}
		}
	}
	return nil
}

// canTarget reports whether a block may be the target of a BIB or BCB. A BIB can't protect security blocks,
// and a BCB neither the primary block nor another BCB.
func (b *Bundle) canTarget(kind BlockType, target uint64) bool {
	if target == PrimaryNumber {
		return kind == IntegrityBlock
	}
	c := b.Block(target)
	switch {
	case c == nil || c.Type == ConfidentialityBlock:
		return false
	case c.Type == IntegrityBlock:
		return kind == ConfidentialityBlock
	}
	return true
}

// dropOperations removes the operations on a removed target from all security blocks, and blocks that have
// none left.
func (b *Bundle) dropOperations(target uint64) {
	for i := 0; i < len(b.Blocks); i++ {
		c := &b.Blocks[i]
		if c.Type != IntegrityBlock && c.Type != ConfidentialityBlock {
			continue
		}
		if s, err := parseSecurity(c.Data); err == nil && s.drop(target) {
			number := c.Number
			if kept := b.update(c, s); !kept {
				b.dropOperations(number) // the removed security block may itself have been a target
				i = -1                   // the blocks have shifted: start over
			}
		}
	}
}

// drop removes the operation on a target, and reports whether there was one.
func (s *security) drop(target uint64) bool {
	i := slices.Index(s.targets, target)
	if i >= 0 {
		s.targets, s.results = slices.Delete(s.targets, i, i+1), slices.Delete(s.results, i, i+1)
	}
	return i >= 0
}

// update encodes a security block again. If it has no operation left, it removes the block and returns false.
func (b *Bundle) update(c *Block, s *security) bool {
	if len(s.targets) > 0 {
		c.Data = s.append(nil)
		return true
	}
	for i := range b.Blocks {
		if &b.Blocks[i] == c {
			b.Blocks = append(b.Blocks[:i], b.Blocks[i+1:]...)
			break
		}
	}
	return false
}

// appendScope writes what an operation covers besides its target's data: the scope flags and the parts that
// they name (RFC 9173 §3.7, §4.7.2).
func (b *Bundle) appendScope(dst []byte, scope Scope, target uint64, securedBy *Block) []byte {
	dst = appendUint(dst, uint64(scope))
	if scope&ScopePrimary != 0 && target != PrimaryNumber {
		dst = b.Primary.append(dst)
	}
	if c := b.Block(target); scope&ScopeTarget != 0 && c != nil {
		dst = c.appendHeader(dst)
	}
	if scope&ScopeSecurity != 0 {
		dst = securedBy.appendHeader(dst)
	}
	return dst
}

// passesWithAnyCRC tries a check with the primary block as it came, then with each CRC type that it may have
// had when it was signed. Nodes on the way, such as ION, add a CRC or change its type. This is safe, because
// a CRC follows from the rest of the block.
func (b *Bundle) passesWithAnyCRC(scope Scope, target uint64, passes func() bool) bool {
	if passes() {
		return true
	}
	received := b.Primary.CRC
	defer func() { b.Primary.CRC = received }()
	for _, t := range [...]CRCType{NoCRC, CRC16, CRC32C} {
		b.Primary.CRC = t
		if covers := target == PrimaryNumber || scope&ScopePrimary != 0; covers && t != received && passes() {
			return true
		}
	}
	return false
}
