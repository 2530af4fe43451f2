package queue

import "time"

// betterFor is how long a link must be clearly better before more goes by it. Rain comes in showers, and
// letters that keep changing bearers arrive later than on either of them.
const betterFor = 10 * time.Second

func (in Weather) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	l.profile.Rate, l.profile.Delay = in.Rate, in.Delay
	if l.updateRoutingProfile(m.now) {
		m.requeue()
	}
}

func (in Carries) apply(m *Machine) {
	if l := m.link(in.Link); l != nil {
		l.carries = in.Sites
		m.requeue()
	}
}

// updateRoutingProfile updates the profile by which bearers are chosen, once the link clearly differs from
// it. It reports whether it did.
func (l *link) updateRoutingProfile(now time.Time) bool {
	current, old := l.profile, l.routingProfile
	const jitter = 50 * time.Millisecond
	// Worse is under 80 % of the rate or twice the delay; better is over 150 % of the rate or half the delay.
	worse := current.Rate < old.Rate/5*4 || current.Delay > 2*old.Delay+jitter
	if better := current.Rate > old.Rate/2*3 || 2*current.Delay+jitter < old.Delay; !better {
		l.betterSince = time.Time{}
	} else if l.betterSince.IsZero() {
		l.betterSince = now
	}
	betterLongEnough := !l.betterSince.IsZero() && now.Sub(l.betterSince) >= betterFor
	if !worse && !betterLongEnough {
		return false
	}
	l.routingProfile, l.betterSince = current, time.Time{}
	return true
}
