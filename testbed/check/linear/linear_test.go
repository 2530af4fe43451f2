package linear

import (
	"testing"
	"time"
)

const limit = 10 * time.Second

func expectLinearizable(t *testing.T, h *History, want bool) {
	t.Helper()
	if err := h.Check(limit); (err == nil) != want {
		t.Errorf("%d operations, want linearizable=%v: %v", h.Len(), want, err)
	}
}

func TestLogFindsAWrongOrder(t *testing.T) {
	l := NewLog()
	l.Append(1)(5)
	one, two := l.Append(1), l.Append(2)
	two(7)
	one(6) // asked at the same time, so either may be first
	expectLinearizable(t, l.History, true)
	l.Append(3)(4) // a later request gets a lower number
	expectLinearizable(t, l.History, false)
}

func TestRegisterFindsALostUpdate(t *testing.T) {
	r := NewRegister()
	r.Swap(1, "a", "", "x").Done(true)
	lost := r.Swap(1, "a", "x", "y")
	r.Swap(2, "a", "x", "z").Done(false) // the lost one has taken effect
	lost.Lost()
	r.Swap(2, "b", "", "q").Done(true)
	expectLinearizable(t, r.History, true)
	r.Swap(3, "a", "x", "w").Done(true) // two clients have changed x
	expectLinearizable(t, r.History, false)
}

func TestRatchetFindsAStepBack(t *testing.T) {
	r := NewRatchet()
	r.Push(1, "m", 2)(2)
	r.Push(1, "m", 1)(2)
	r.Push(2, "m", 3)(-1) // no answer
	r.Push(2, "m", 1)(3)
	expectLinearizable(t, r.History, true)
	r.Push(2, "m", 2)(2) // back from 3 to 2
	expectLinearizable(t, r.History, false)
}

func TestLockFindsTwoHolders(t *testing.T) {
	// Clients that hold the lock one after the other are fine.
	l := NewLock()
	first := l.Take(1, "group", "1")()
	grantSecond := l.Take(2, "group", "2")
	first.Releasing()
	second := grantSecond()
	first.Ended()
	expectLinearizable(t, l.History, true)
	second.Lost()
	third := l.Take(3, "group", "3")()
	expectLinearizable(t, l.History, true)
	third.Lost()
	expectLinearizable(t, l.History, true)

	// Two clients hold it at once.
	both := NewLock()
	one, two := both.Take(1, "group", "1")(), both.Take(2, "group", "2")()
	one.Releasing()
	one.Ended()
	two.Releasing()
	two.Ended()
	expectLinearizable(t, both.History, false)
	if d := both.Doubles(); len(d) != 1 || d[0].Clients != [2]int{1, 2} {
		t.Errorf("%v", d)
	}
	if d := l.Doubles(); len(d) != 0 {
		t.Errorf("%v", d)
	}
}
