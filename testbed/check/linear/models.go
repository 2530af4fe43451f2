package linear

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Each type here records clients' requests and answers, and has a model against which porcupine checks that
// they are linearizable. History.ask records a request; its answer or lost records the outcome. A model's
// Step says whether an outcome is possible in a state, and gives the next state.

// partitionBy splits a history by object, so that each object is checked separately.
func partitionBy(objectOf func(input any) string) func([]porcupine.Operation) [][]porcupine.Operation {
	return func(all []porcupine.Operation) [][]porcupine.Operation {
		byObject := make(map[string][]porcupine.Operation)
		for _, op := range all {
			object := objectOf(op.Input)
			byObject[object] = append(byObject[object], op)
		}
		return slices.Collect(maps.Values(byObject))
	}
}

// Log is a history of things that are accepted under growing numbers. If one was requested after another one
// was accepted, it must have the greater number. Requests without an answer may be left out, because numbers
// may be skipped.
type Log struct{ *History }

// NewLog returns an empty history.
func NewLog() Log {
	return Log{newHistory(porcupine.Model{
		Init: func() any { return uint64(0) },
		Step: func(state, _, output any) (bool, any) { return output.(uint64) > state.(uint64), output },
	})}
}

// Append records that a client requests a number. Call the result with the number in the answer.
func (l Log) Append(client int) func(number uint64) {
	p := l.ask(client, nil)
	return func(number uint64) { p.answer(number) }
}

// Register is a history of objects that may only be changed by a client that saw their last version.
type Register struct{ *History }

// swapInput asks to change an object from one value to another.
type swapInput struct{ object, from, to string }

// outcome is the result of an operation.
type outcome uint8

const (
	unknown outcome = iota
	done
	refused
)

// NewRegister returns an empty history. Every object starts as "".
func NewRegister() Register {
	m := porcupine.NondeterministicModel{
		Partition: partitionBy(func(in any) string { return in.(swapInput).object }),
		Init:      func() []any { return []any{""} },
		// Step returns all possible next states; nil means that the outcome is impossible.
		Step: func(state, input, output any) []any {
			s, current := input.(swapInput), state.(string)
			switch output.(outcome) {
			case done:
				if current == s.from {
					return []any{s.to}
				}
				return nil
			case refused:
				if current != s.from {
					return []any{current}
				}
				return nil
			}
			// The outcome is unknown: the change may or may not have happened.
			if current == s.from {
				return []any{current, s.to}
			}
			return []any{current}
		},
	}
	return Register{newHistory(m.ToModel())}
}

// Swap is a requested change.
type Swap struct{ pending *Pending }

// Swap records that a client asks to change an object that it saw as from. Each value may be used only once.
func (r Register) Swap(client int, object, from, to string) Swap {
	return Swap{r.ask(client, swapInput{object, from, to})}
}

// Done records the answer: the object was changed, or somebody else had changed it before.
func (s Swap) Done(changed bool) {
	if changed {
		s.pending.answer(done)
	} else {
		s.pending.answer(refused)
	}
}

// Lost records that there was no answer.
func (s Swap) Lost() { s.pending.lost(unknown) }

// Ratchet is a history of objects that only move forward.
type Ratchet struct{ *History }

type pushInput struct {
	object string
	to     int
}

// NewRatchet returns an empty history. Every object starts at 0.
func NewRatchet() Ratchet {
	return Ratchet{newHistory(porcupine.Model{
		Partition: partitionBy(func(in any) string { return in.(pushInput).object }),
		Init:      func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			at := max(state.(int), input.(pushInput).to)
			return output.(int) < 0 || output.(int) == at, at // a negative output means no answer
		},
	})}
}

// Push records that a client asks to move an object forward. Call the returned function with the position in
// the answer, or with a negative number if there was no answer.
func (r Ratchet) Push(client int, object string, to int) func(at int) {
	p := r.ask(client, pushInput{object, to})
	return func(at int) {
		if at < 0 {
			p.lost(at)
			return
		}
		p.answer(at)
	}
}

// Lock is a history of objects that one client at a time may hold.
type Lock struct{ *History }

type hold struct {
	object, holder string
	take           bool // false: release
}

// NewLock returns an empty history. Nobody holds anything.
func NewLock() Lock {
	return Lock{newHistory(porcupine.Model{
		Partition: partitionBy(func(in any) string { return in.(hold).object }),
		Init:      func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			h, holder := input.(hold), state.(string)
			if h.take {
				return holder == "", h.holder
			}
			return holder == h.holder, ""
		},
	})}
}

// Hold is the time during which a client holds an object.
type Hold struct {
	lock Lock
	end  *Pending // the release
}

// Take records that a client asks for an object. Call the returned function when that is granted. A refusal
// isn't recorded. Each holder's name may be used only once.
func (l Lock) Take(client int, object, holder string) (granted func() *Hold) {
	p := l.ask(client, hold{object: object, holder: holder, take: true})
	return func() *Hold {
		p.answer(nil)
		// The release counts as requested from now on, until Releasing gives a later time.
		return &Hold{lock: l, end: l.ask(client, hold{object: object, holder: holder, take: false})}
	}
}

// Releasing records that the holder is about to release the object. It held the object at least until now.
func (h *Hold) Releasing() { h.end.op.Call = h.lock.now() }

// Ended records that the holder knows that it no longer holds the object.
func (h *Hold) Ended() { h.end.answer(nil) }

// Lost records that the holder has heard nothing since the object was granted, or since the last call of
// Releasing. Nobody knows when the hold ended.
func (h *Hold) Lost() { h.end.lost(nil) }

// Double is a time during which two clients certainly held the same object.
type Double struct {
	Object, First, Second string
	Clients               [2]int
	At, Until             time.Duration // since the history began
}

func (d Double) String() string {
	return fmt.Sprintf("%s: client %d (%.8s) and client %d (%.8s) from %.3f to %.3f s", d.Object, d.Clients[0], d.First, d.Clients[1], d.Second, d.At.Seconds(), d.Until.Seconds())
}

// Doubles returns the times at which two clients held the same object. It finds less than Check, because it
// only compares two clients at a time, but it names them.
func (l Lock) Doubles() []Double {
	type span struct {
		hold
		client   int
		from, to int64 // from the answer to the take until the request to release
	}
	l.mu.Lock()
	taken := make(map[string]*span)
	for _, op := range l.ops {
		h := op.Input.(hold)
		s := taken[h.holder]
		if s == nil {
			s = &span{hold: h, client: op.ClientId}
			taken[h.holder] = s
		}
		if h.take {
			s.from = op.Return
		} else {
			s.to = op.Call
		}
	}
	l.mu.Unlock()
	all := slices.SortedFunc(maps.Values(taken), func(a, b *span) int { return cmp.Compare(a.from, b.from) })
	var out []Double
	for i, a := range all {
		for _, b := range all[i+1:] {
			if a.object == b.object && b.from < a.to && b.from < b.to {
				out = append(out, Double{a.object, a.holder, b.holder, [2]int{a.client, b.client}, time.Duration(b.from), time.Duration(min(a.to, b.to))})
			}
		}
	}
	return out
}
