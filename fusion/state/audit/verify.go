package audit

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
)

// Verify checks a whole chain, starting with the oldest entry, and returns its head. The error names the
// first bad entry and the reason.
func Verify(entries iter.Seq2[state.Audit, error]) (Head, error) {
	v := verifier{}
	for a, err := range entries {
		if err != nil {
			return v.head, fmt.Errorf("audit: after entry %d: %w", v.head.Seq, err)
		}
		if err := v.next(a); err != nil {
			return v.head, fmt.Errorf("%w at entry %d: %w", ErrBroken, a.Seq, err)
		}
	}
	if v.unconfirmedTrim.Seq != 0 {
		return v.head, fmt.Errorf("%w at entry %d: no entry says that the %d before it were taken by retention",
			ErrBroken, v.unconfirmedTrim.Seq+1, v.unconfirmedTrim.Seq)
	}
	return v.head, nil
}

// VerifyTo checks a chain like Verify, and also that it contains a checkpoint.
func VerifyTo(entries iter.Seq2[state.Audit, error], checkpoint Head) (Head, error) {
	found := checkpoint.Seq == 0
	head, err := Verify(func(yield func(state.Audit, error) bool) {
		for a, err := range entries {
			if err == nil && a.Seq == checkpoint.Seq {
				found = bytes.Equal(a.Hash, checkpoint.Hash)
			}
			if !yield(a, err) {
				return
			}
		}
	})
	if err == nil && !found {
		err = fmt.Errorf("%w at entry %d: the checkpoint is not in it", ErrBroken, checkpoint.Seq)
	}
	return head, err
}

// Head is a checkpoint: number and hash of the last entry at some time.
type Head struct {
	Seq  uint64
	Hash []byte
}

// ParseHead parses a head of the chain as "guantong audit verify" prints it.
func ParseHead(s string) (head Head, err error) {
	seq, hash, _ := strings.Cut(s, ":")
	if head.Seq, err = strconv.ParseUint(seq, 10, 64); err == nil {
		head.Hash, err = hex.DecodeString(hash)
	}
	if err != nil || head.Seq == 0 || len(head.Hash) != sha256.Size {
		return Head{}, errors.New("a head is NUMBER:HASH, as audit verify prints it")
	}
	return head, nil
}

// ErrBroken reports that the chain is damaged or was tampered with.
var ErrBroken = errors.New("audit: the chain is broken")

// TrimAction is the action of an entry that records which older entries retention has deleted.
const TrimAction = "audit.trim"

// verifier follows a chain entry by entry. head is the last entry that it has accepted.
type verifier struct {
	begun bool
	head  Head
	// unconfirmedTrim is the last entry that retention has deleted, according to the first remaining one. A
	// later entry with TrimAction must confirm it.
	unconfirmedTrim Head
}

func (v *verifier) next(a state.Audit) error {
	if !v.begun {
		v.begun = true
		v.head = Head{Seq: a.Seq - 1, Hash: a.Prev}
		v.unconfirmedTrim = v.head
	}
	switch {
	case a.Seq == 0 || a.Seq != v.head.Seq+1:
		return fmt.Errorf("it follows entry %d", v.head.Seq)
	case a.Seq == 1 && len(a.Prev) > 0:
		return errors.New("the first entry names one before it")
	case !bytes.Equal(a.Prev, v.head.Hash):
		return errors.New("it does not carry the hash of the entry before")
	case a.Alg != state.AuditAlg:
		return fmt.Errorf("unknown algorithm %q", a.Alg)
	}
	digest, err := a.Digest()
	if err != nil {
		return err
	}
	if !bytes.Equal(digest, a.Hash) {
		return errors.New("its content does not match its hash")
	}
	v.head = Head{Seq: a.Seq, Hash: a.Hash}
	if a.Action == TrimAction && a.Target == strconv.FormatUint(v.unconfirmedTrim.Seq, 10) &&
		a.Detail == hex.EncodeToString(v.unconfirmedTrim.Hash) {
		v.unconfirmedTrim = Head{}
	}
	return nil
}
