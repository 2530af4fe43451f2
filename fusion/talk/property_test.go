package talk_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const (
	devices = 4
	groups  = 3
)

// step is one random action.
type step struct {
	Do   string
	A, B int // indexes of a device and of a group
	Mask int // a set of groups, one bit each; for "wait", the length
	Prec fusion.Precedence
	Urge bool // the press is an emergency call
}

func steps() *rapid.Generator[step] {
	return rapid.Custom(func(t *rapid.T) step {
		return step{
			Do: rapid.SampledFrom([]string{"join", "join", "join", "leave", "press", "press", "press", "release", "hold", "resume", "patch", "part",
				"clear", "calm", "close", "revoke", "wait", "regroup", "speak", "speak", "speak"}).Draw(t, "do"),
			A: rapid.IntRange(0, devices-1).Draw(t, "a"), B: rapid.IntRange(0, groups-1).Draw(t, "b"),
			Mask: rapid.IntRange(1, 1<<groups-1).Draw(t, "mask"),
			Prec: fusion.Precedence(rapid.IntRange(0, 4).Draw(t, "prec")), Urge: rapid.IntRange(0, 9).Draw(t, "urge") == 0,
		}
	})
}

// model is an exchange together with its expected state.
type model struct {
	*fixture
	legs  [devices][groups]*leg // a device hears each group by a sink of its own, as a browser does
	units [devices]fusion.Number
	seats [devices][groups]talk.Seat
	held  [devices][groups]bool

	pressOfBurst map[fusion.ID]fusion.ID
	patch        map[fusion.ID][]int // the groups of each patch
	round        byte                // counts the calls of speak
	failure      error
}

func TestWhateverHappensOneTalksAndEachHearsOnce(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		list := rapid.SliceOfN(steps(), 20, 120).Draw(rt, "steps")
		var failure error
		bubble.Test(t, func(t *testing.T) { failure = runSteps(t, list) })
		if failure != nil {
			rt.Fatal(failure)
		}
	})
}

func runSteps(t *testing.T, list []step) error {
	m := &model{fixture: newFixture(t), patch: make(map[fusion.ID][]int), pressOfBurst: make(map[fusion.ID]fusion.ID)}
	for i := range m.legs {
		m.units[i] = fusion.Number(10101 + i)
		for g := range groups {
			m.legs[i][g] = newLeg(m.units[i])
			m.legs[i][g].packets = make(map[string]int)
		}
	}
	for i, s := range list {
		m.do(t, s)
		synctest.Wait()
		if m.failure != nil {
			return fmt.Errorf("step %d, %+v: %w", i, s, m.failure)
		}
	}
	return m.end()
}

func groupNumber(g int) fusion.Number { return groupA + fusion.Number(g) }

func (m *model) do(t *testing.T, s step) {
	seat := m.seats[s.A][s.B]
	switch s.Do {
	case "join":
		if seat == nil {
			m.seats[s.A][s.B] = m.join(t, groupNumber(s.B), m.legs[s.A][s.B], talk.JoinOptions{Terminal: fusion.ID{7, byte(s.A)}, MayEmergency: true})
		}
	case "press":
		m.press(s)
	case "patch":
		m.patchGroups(s)
	case "part":
		m.partOne()
	case "clear":
		_ = m.exchange.ForceClear(fusion.GroupTalk(groupNumber(s.B)), "test")
	case "calm":
		_ = m.exchange.EndEmergency(fusion.GroupTalk(groupNumber(s.B)), 0, "test")
	case "regroup":
		m.talkLimit.Store(int64(s.Prec) * int64(time.Second))
		m.exchange.Regroup(groupNumber(s.B))
	case "close":
		m.exchange.CloseGroup(groupNumber(s.B))
		for i := range m.seats {
			m.seats[i][s.B], m.held[i][s.B] = nil, false
		}
	case "revoke":
		m.exchange.Revoke(m.units[s.A], fusion.Talk{}, "revoked")
		m.seats[s.A], m.held[s.A] = [groups]talk.Seat{}, [groups]bool{}
	case "wait":
		time.Sleep(time.Duration(s.Mask) * 700 * time.Millisecond)
	case "speak":
		m.speak()
	}
	if seat != nil {
		m.doAtSeat(s, seat)
	}
}

// doAtSeat performs the steps that need a seat.
func (m *model) doAtSeat(s step, seat talk.Seat) {
	switch s.Do {
	case "leave":
		seat.Leave()
		seat.Release() // calls after Leave must be harmless
		seat.Push(&voice.Packet{Codec: codec.Opus, Payload: []byte{opusTOC, 0, 0, 0}, Arrived: time.Now()})
		m.seats[s.A][s.B], m.held[s.A][s.B] = nil, false
	case "release":
		seat.Release()
	case "hold", "resume":
		m.held[s.A][s.B] = s.Do == "hold"
		seat.Hold(s.Do == "hold")
	}
}

func (m *model) press(s step) {
	var press fusion.ID
	if s.B > 0 {
		press = m.newID() // otherwise act as a client that sends no press ID
	}
	for g := range groups {
		if seat := m.seats[s.A][g]; seat != nil && s.Mask&(1<<g) != 0 {
			id := m.newID()
			m.held[s.A][g], m.pressOfBurst[id] = false, press
			seat.Request(talk.Request{ID: id, Press: press, Precedence: s.Prec, Emergency: s.Urge})
		}
	}
}

func (m *model) patchGroups(s step) {
	var members []int
	var numbers []fusion.Number
	for g := range groups {
		if s.Mask&(1<<g) != 0 {
			members, numbers = append(members, g), append(numbers, groupNumber(g))
		}
	}
	id := m.newID()
	if m.exchange.Patch(id, numbers) == nil {
		m.patch[id] = members
	}
}

func (m *model) partOne() {
	for id := range m.patch {
		if err := m.exchange.Part(id); err != nil {
			m.failure = err
		}
		delete(m.patch, id)
		return
	}
}

// floorOf identifies a group's floor: by the first group of its patch, or by the group itself.
func (m *model) floorOf(g int) int {
	for _, members := range m.patch {
		if slices.Contains(members, g) {
			return members[0]
		}
	}
	return g
}

// speak lets every seat send a packet, and looks at who heard what.
func (m *model) speak() {
	time.Sleep(350 * time.Millisecond)
	synctest.Wait()
	m.drainHeard()
	m.round++
	open := m.rec.openTalkers()
	for d := range m.seats {
		for g, seat := range m.seats[d] {
			if seat != nil {
				seat.Push(&voice.Packet{Codec: codec.Opus, Seq: uint16(m.round), Time: uint32(m.round) * samplesPerPacket,
					Payload: []byte{opusTOC, byte(d), byte(g), m.round}, Arrived: time.Now()})
			}
		}
	}
	synctest.Wait()
	talker := m.talkers()
	for d := range m.legs {
		m.checkHeard(d, talker, open)
	}
}

// drainHeard discards what was heard since the last round. A device that joined just after that round may
// have got its packet, once; anything else is a failure.
func (m *model) drainHeard() {
	for d := range m.legs {
		for key, n := range m.heardBy(d) {
			if n > 1 || !strings.HasSuffix(key, fmt.Sprintf(" %d", m.round)) {
				m.failure = fmt.Errorf("device %d heard %q %d times after round %d", d, key, n, m.round)
			}
		}
	}
}

// openTalkers returns the units with an open recording: they talk, or their last packets may still arrive.
func (r *recorder) openTalkers() map[fusion.Number]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	units := make(map[fusion.Number]bool)
	for _, b := range r.begun {
		if r.ended[b.Burst] == "" {
			units[b.Talker] = true
		}
	}
	return units
}

// talkers returns the talker's device and group for each floor, according to its State.
func (m *model) talkers() map[int][2]int {
	talker := make(map[int][2]int)
	for g := range groups {
		s, _ := m.exchange.State(fusion.GroupTalk(groupNumber(g)))
		if s.Burst.IsZero() {
			continue
		}
		f := m.floorOf(g)
		for d := range m.seats {
			for from, seat := range m.seats[d] {
				if seat != nil && m.units[d] == s.Talker && m.floorOf(from) == f {
					talker[f] = [2]int{d, from}
				}
			}
		}
	}
	return talker
}

// checkHeard checks what one device heard in this round.
func (m *model) checkHeard(d int, talker map[int][2]int, open map[fusion.Number]bool) {
	heard := make(map[int]int)       // by floor
	from := make(map[int]int)        // by talking device
	press := make(map[fusion.ID]int) // by press
	for key, n := range m.heardBy(d) {
		if n > 1 {
			m.failure = fmt.Errorf("device %d heard %q %d times", d, key, n)
		}
		var sender, g, round int
		if _, err := fmt.Sscanf(key, "%d %d %d", &sender, &g, &round); err != nil || round != int(m.round) {
			m.failure = fmt.Errorf("device %d heard %q late", d, key)
			return
		}
		f := m.floorOf(g)
		heard[f] += n
		from[sender] += n
		current, _ := m.exchange.State(fusion.GroupTalk(groupNumber(g)))
		if p := m.pressOfBurst[current.Burst]; current.Talker == m.units[sender] && !p.IsZero() {
			if press[p] += n; press[p] > 1 {
				m.failure = fmt.Errorf("device %d heard one press of %d twice", d, sender)
			}
		}
		if !m.hasSeat(d, f) || !open[m.units[sender]] {
			m.failure = fmt.Errorf("device %d heard %q: not seated there, or not on the air", d, key)
		}
	}
	for f, n := range heard {
		if n > 2 { // the talker, and the tail of the one before
			m.failure = fmt.Errorf("device %d heard floor %d %d times", d, f, n)
		}
	}
	for f, t := range talker {
		if m.hasSeat(d, f) && t[0] != d && from[t[0]] == 0 && !m.anyHeld(d) {
			m.failure = fmt.Errorf("device %d did not hear device %d at floor %d", d, t[0], f)
		}
	}
}

// heardBy counts the packets that a device has heard since the last call. The keys are "device group round".
func (m *model) heardBy(d int) map[string]int {
	all := make(map[string]int)
	for _, l := range m.legs[d] {
		for key, n := range l.takePackets() {
			all[key] += n
		}
	}
	return all
}

func (m *model) hasSeat(d, floor int) bool {
	for g, seat := range m.seats[d] {
		if seat != nil && m.floorOf(g) == floor {
			return true
		}
	}
	return false
}

func (m *model) anyHeld(d int) bool { return slices.Contains(m.held[d][:], true) }

// end closes everything and checks for leaks.
func (m *model) end() error {
	for len(m.patch) > 0 && m.failure == nil {
		m.partOne()
	}
	for d := range m.seats {
		for g, seat := range m.seats[d] {
			if seat != nil {
				seat.Leave()
			}
			_ = m.exchange.EndEmergency(fusion.GroupTalk(groupNumber(g)), 0, "test")
		}
	}
	time.Sleep(time.Second)
	synctest.Wait()
	if rooms, claims := m.exchange.Left(); rooms+claims > 0 {
		return fmt.Errorf("left: %d rooms, %d claims", rooms, claims)
	}
	m.exchange.Close()
	m.rec.mu.Lock()
	defer m.rec.mu.Unlock()
	if len(m.rec.begun) != len(m.rec.ended) {
		return fmt.Errorf("%d recordings begun, %d ended", len(m.rec.begun), len(m.rec.ended))
	}
	if n := m.voiceSwitch.Stats().Streams; n != 0 {
		return fmt.Errorf("%d streams left", n)
	}
	return m.failure
}
