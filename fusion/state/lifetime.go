package state

import (
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// This file measures ages and deadlines so that they stay right when somebody sets the clock. A jump is such a change
// of the node's wall clock, and doesn't count as time that has passed. See "Lifetimes" in DESIGN.md.

// Moment is a reading of a wall clock, with that clock's recent jumps.
type Moment struct {
	At    Millis
	Jumps clock.Jumps
}

func (v *View) moment(now Millis) Moment { return Moment{now, v.Jumps} }

// Since returns how long ago a time of this site was.
func (m Moment) Since(t Millis) Millis { return m.At - Millis(m.Jumps.Start(int64(t))) }

// Until returns how long it is to a deadline of this site.
func (m Moment) Until(t Millis) Millis {
	return Millis(m.Jumps.End(int64(t), clock.LongestWait)) - m.At
}

// Age returns how long ago a time of this site was. A jump of the node's clock doesn't count.
func (v *View) Age(t, now Millis) Millis { return v.moment(now).Since(t) }

// TimeLeft returns how long it is to a deadline of this site. A jump of the node's clock doesn't count.
func (v *View) TimeLeft(t, now Millis) Millis { return v.moment(now).Until(t) }

// Ago is the inverse of Age: it returns the stored time of something that has this age now. A search for younger things
// starts there.
func (v *View) Ago(age, now Millis) Millis { return Millis(v.Jumps.Ago(int64(now), int64(age))) }

// HereSince returns the time from which a message's lifetime and its wait for a device count.
func (m Message) HereSince() Millis { return max(m.At, m.Came) }

// HereSince returns the time from which the deadlines of a roll-call or an order count.
func (r RollCall) HereSince() Millis { return max(r.Start, r.Came) }

// HereSince returns the time from which an alert's wait for its caller's group counts.
func (a Alert) HereSince() Millis { return max(a.Raised, a.Came) }

// API keys, invitations and the like are valid for a time, and stored with their start and their end. A jump of the
// clock after the start moves the end. Views return the moved end, and Apply compares the stored one with Moment.AsOf.

// timeLimited is a stored object whose times move with the clock.
type timeLimited[T any] interface{ AfterJumps(clock.Jumps) T }

// asShown returns a stored object with its times as this node's clock shows them now.
func asShown[T any](v *View, x T) T {
	if len(v.Jumps) > 0 {
		if limited, ok := any(x).(timeLimited[T]); ok {
			return limited.AfterJumps(v.Jumps)
		}
	}
	return x
}

func allAsShown[T any](v *View, list []T) []T {
	for i := 0; i < len(list) && len(v.Jumps) > 0; i++ {
		list[i] = asShown(v, list[i])
	}
	return list
}

// plusJumps moves the time t by the clock's jumps since began. 0 stays "never".
func plusJumps(js clock.Jumps, began, t Millis) Millis {
	if t == 0 || began == 0 {
		return t
	}
	return t + Millis(js.Start(int64(began))) - began
}

// AsOf returns the present time without the jumps since began.
func (m Moment) AsOf(began Millis) Millis { return m.At - (plusJumps(m.Jumps, began, began) - began) }

// JumpsFor picks the jumps that a command carries: normally the recent ones. Expire carries all, since it checks the
// enrolments of phones, which may last for years.
func JumpsFor(cmd command.Command, all clock.Jumps) clock.Jumps {
	if cmd.Type == command.Expire {
		return all
	}
	return all.Recent(cmd.At)
}

func (k ProgramKey) AfterJumps(js clock.Jumps) ProgramKey {
	k.Expires = plusJumps(js, k.At, k.Expires)
	return k
}

func (l SituationLink) AfterJumps(js clock.Jumps) SituationLink {
	l.Expires = plusJumps(js, l.At, l.Expires)
	return l
}

func (i PhoneInvitation) AfterJumps(js clock.Jumps) PhoneInvitation {
	i.Ends = plusJumps(js, i.At, i.Ends)
	return i
}

func (p EnrolledPhone) AfterJumps(js clock.Jumps) EnrolledPhone {
	p.Ends = plusJumps(js, p.At, p.Ends)
	return p
}

// AfterJumps returns the disclosure with its end moved by the clock's jumps.
func (d Disclosure) AfterJumps(js clock.Jumps) Disclosure {
	if d.Ended == 0 {
		d.Until = plusJumps(js, d.At, d.Until)
	}
	return d
}

func (x Exercise) AfterJumps(js clock.Jumps) Exercise {
	if x.Ended == 0 {
		x.Until = plusJumps(js, x.Began, x.Until)
	}
	return x
}

func (i Inject) AfterJumps(js clock.Jumps) Inject {
	if i.At == 0 {
		i.Due = plusJumps(js, i.Due-Millis(i.After)*1000, i.Due)
	}
	return i
}

// AfterJumps moves the starts of a lock, an approval and a password's life, since their lengths aren't stored.
func (l Login) AfterJumps(js clock.Jumps) Login {
	for _, t := range []*Millis{&l.RefusedAt, &l.LockedAt, &l.PasswordAt, &l.ApprovedAt} {
		*t = plusJumps(js, *t, *t)
	}
	return l
}

// HLCCounterBits is the width of the counter in a stamp of the hybrid logical clock. The bits above it are ms.
const HLCCounterBits = 16
