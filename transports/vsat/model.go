package vsat

import "time"

// modelFractions are the rates of the modelled slower links, as fractions of the present rate.
var modelFractions = [3]float64{0.75, 0.65, 0.55}

const (
	// Largest uncertainty of a slope: a real slower link has a slope near 1, and one with the full rate a
	// slope below the fraction. For a much slower link the limit grows with the slope.
	maxModelUncertainty = 0.4
	// Largest part of packets that arrive too early for the slower link; a busy processor delays many
	// packets, but not all.
	maxEarlyShare = 0.5
	// Weight of the uncertainty: a wrong guess costs little, while late detection is audible.
	uncertaintyWeight = 0.75
)

// modelTimes is how long a packet would take on each modelled link.
type modelTimes [len(modelFractions)]time.Duration

// model calculates how long each packet would take on slower links, behind the earlier packets. If the
// measured delays rise and fall in the same way, rain has slowed the link. That shows before a queue builds
// up. The estimate causes a leap (a change straight to the estimated rate), so the leap constants apply.
type model struct {
	freeAt      [len(modelFractions)]time.Time // when each modelled link has sent all earlier packets
	evaluatedAt time.Time
	lines       [len(modelFractions)]regression // fit the delays over those on each modelled link
	early       [len(modelFractions)]float64    // packets too early for each modelled link
}

func (m *model) reset() {
	m.lines, m.early = [len(modelFractions)]regression{}, [len(modelFractions)]float64{}
}

// add adds a packet and returns its times on the modelled links.
func (m *model) add(now time.Time, size int, rate int64) (times modelTimes) {
	for i, fraction := range modelFractions {
		if m.freeAt[i].Before(now) {
			m.freeAt[i] = now
		}
		m.freeAt[i] = m.freeAt[i].Add(airTime(size, int64(fraction*float64(rate))))
		times[i] = m.freeAt[i].Sub(now)
	}
	return times
}

// sample adds a packet's delay above the shortest one, and its modelled times. It returns the link's
// estimated rate as a multiple of the present one, or 0 if there is no new estimate.
func (m *model) sample(now time.Time, delay time.Duration, times modelTimes) float64 {
	for i := range m.lines {
		m.lines[i].add(times[i], delay)
		if delay < times[i] {
			m.early[i]++
		}
	}
	if now.Sub(m.evaluatedAt) < leapInterval || m.lines[0].n < leapSamples {
		return 0
	}
	m.evaluatedAt = now
	for i, fraction := range modelFractions {
		slope, uncertainty := m.lines[i].slope()
		// The delays follow this slower link, the fit is reliable, and few packets contradict it.
		if slope-uncertaintyWeight*uncertainty > fraction && uncertainty < maxModelUncertainty*max(slope, 1) &&
			m.early[i] < maxEarlyShare*m.lines[i].n {
			return max(fraction/slope, minLeap)
		}
		m.lines[i].decay()
		m.early[i] *= leapDecay
	}
	return 0
}
