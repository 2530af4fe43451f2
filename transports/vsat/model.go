package vsat

import "time"

// modelParts are the rates of the modelled slower links, as fractions of the present rate.
var modelParts = [3]float64{0.75, 0.65, 0.55}

const (
	// Largest uncertainty of a slope: a real slower link has a slope near 1, and one with the full rate a
	// slope below the fraction.
	maxModelUncertainty = 0.4
	// Largest part of packets that arrive too early for the slower link; a busy processor delays many
	// packets, but not all.
	maxEarlyPart = 0.5
	// Weight of the uncertainty: a wrong guess costs little, while late detection is audible.
	uncertaintyWeight = 0.75
)

// modelTimes is how long a packet would take on each modelled link.
type modelTimes [len(modelParts)]time.Duration

// model calculates how long each packet would take on slower links, behind the earlier packets. If the
// measured delays rise and fall in the same way, it is raining. That shows before a queue builds up.
type model struct {
	free        [len(modelParts)]time.Time
	evaluatedAt time.Time
	lines       [len(modelParts)]regression // fit the delays over those on each modelled link
	early       [len(modelParts)]float64    // packets too early for each modelled link
}

func (m *model) reset() { m.lines, m.early = [len(modelParts)]regression{}, [len(modelParts)]float64{} }

// add adds a packet and returns its times on the modelled links.
func (m *model) add(now time.Time, size int, rate int64) (r modelTimes) {
	for i, part := range modelParts {
		if m.free[i].Before(now) {
			m.free[i] = now
		}
		m.free[i] = m.free[i].Add(airTime(size, int64(part*float64(rate))))
		r[i] = m.free[i].Sub(now)
	}
	return r
}

// sample adds a packet's delay above the shortest one, and its modelled times. It returns the link's
// estimated rate as a multiple of the present one, or 0 if there is no new estimate.
func (m *model) sample(now time.Time, delay time.Duration, r modelTimes) float64 {
	for i := range m.lines {
		if m.lines[i].add(r[i], delay); delay < r[i] {
			m.early[i]++
		}
	}
	if now.Sub(m.evaluatedAt) < leapInterval || m.lines[0].n < leapSamples {
		return 0
	}
	m.evaluatedAt = now
	for i, part := range modelParts {
		slope, doubt := m.lines[i].slope()
		if slope-uncertaintyWeight*doubt > part && doubt < maxModelUncertainty &&
			m.early[i] < maxEarlyPart*m.lines[i].n {
			return max(part/slope, minLeap)
		}
		m.lines[i].fade()
		m.early[i] *= leapDecay
	}
	return 0
}
