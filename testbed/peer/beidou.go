package peer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/beidou"
)

// BeidouSky emulates the satellites and the centre between Beidou terminals. It delivers messages after a
// delay, or loses them, and logs every request to send.
type BeidouSky struct {
	cfg BeidouSkyConfig

	mu        sync.Mutex
	random    *rand.Rand
	terminals map[uint32]*BeidouTerminal
	listeners map[uint32][]*BeidouTerminal // by the further addresses that they hear
	log       []BeidouSent
	running   sync.WaitGroup
}

// BeidouSkyConfig says how messages are delivered.
type BeidouSkyConfig struct {
	DelayMin, DelayMax time.Duration
	Loss               float64 // chance that a message is lost
	Seed               uint64
}

// BeidouSent is a request to send, with the terminal's decision.
type BeidouSent struct {
	At       time.Time
	From, To uint32
	Bits     int
	Reason   int // as in BDS-3's feedback; 0: it was sent
	Lost     bool
	Delay    time.Duration // until it arrives
	Payload  []byte        // as in the sentence
}

// Values of BeidouSent.Reason.
const (
	reasonSent         = 0
	reasonTooEarly     = 1
	reasonInhibited    = 2
	reasonSilence      = 3
	reasonNoSignal     = 4
	reasonNoCard       = 5
	reasonNoPermission = 6
)

// BeidouCard describes a terminal's subscriber card, which is like a SIM card, and the terminal's quirks. The
// host is the computer at the terminal's serial port; a sentence is one line on that port.
type BeidouCard struct {
	Number     uint32
	Generation int           // of the satellite system: 2 or 3 (BDS-2, BDS-3)
	Period     time.Duration // the least time between two messages
	Level      int           // class of the card, as it reports it
	Bits       int           // limit for one message
	Broadcast  uint32        // a further address at which it receives (通播); 0: none
	Overhears  []uint32      // further recipients whose messages it passes to the host, as a command terminal may
	Forbidden  []uint32      // recipients to which it may not send

	Missing     bool // there is no card in the terminal
	Mute        bool // it answers nothing
	Echo        bool // it echoes each sentence
	FieldsFewer bool // its BDS-3 messages lack the reserved field
	Halves      bool // half a sentence precedes each sentence
	NoFeedback  bool // it sends, but gives no feedback
	Both        bool // it also answers queries of the other generation, saying that there is no card
	SelfCheck   bool // it also states Bits, in $BDZDX
	Unheard     int  // number of its answers about the card that get lost
	// It keeps a message that comes too early, reports that, and sends it later by itself.
	Keeps  bool
	Slower time.Duration // by which its period is longer than it reports
	// Reason for which it sends nothing: 2 inhibited, 3 silence, 4 no signal, 6 no permission.
	Refusal int
}

// OrdinaryBeidouCard returns today's usual card: BDS-3 of level 2, with 229 octets a minute.
func OrdinaryBeidouCard(number uint32) BeidouCard {
	return BeidouCard{Number: number, Generation: 3, Period: time.Minute, Level: 2, Bits: 1835}
}

// NewBeidouSky returns a sky without terminals.
func NewBeidouSky(cfg BeidouSkyConfig) *BeidouSky {
	return &BeidouSky{cfg: cfg, random: rand.New(rand.NewPCG(cfg.Seed, 5)), terminals: make(map[uint32]*BeidouTerminal),
		listeners: make(map[uint32][]*BeidouTerminal)}
}

// Change changes the delivery from now on.
func (s *BeidouSky) Change(f func(*BeidouSkyConfig)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.cfg)
}

// Log returns all requests to send so far, in order.
func (s *BeidouSky) Log() []BeidouSent {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]BeidouSent(nil), s.log...)
}

// BeidouTerminal is an emulated terminal. It is strict about sentences (the lines of its serial protocol),
// sizes, and the period of its card: the least time between two messages.
type BeidouTerminal struct {
	sky *BeidouSky

	mu       sync.Mutex
	card     BeidouCard
	port     io.Writer // nil: no host is connected
	lastSent time.Time
}

// Terminal adds a terminal. Its card may send at once.
func (s *BeidouSky) Terminal(c BeidouCard) *BeidouTerminal {
	t := &BeidouTerminal{sky: s, card: c}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.terminals[c.Number] = t
	for _, address := range append([]uint32{c.Broadcast}, c.Overhears...) {
		if address != 0 {
			s.listeners[address] = append(s.listeners[address], t)
		}
	}
	return t
}

// Change changes the card or the quirks.
func (t *BeidouTerminal) Change(f func(*BeidouCard)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f(&t.card)
}

// ReportCard tells the host about the card without being asked, so that it notices a change at once.
func (t *BeidouTerminal) ReportCard() {
	for _, query := range []string{"CCICA", "CCICR"} {
		for _, x := range t.answer(beidou.NewSentence(query)) {
			t.write(x)
		}
	}
}

// Serve talks to the host on a port until the port is closed.
func (t *BeidouTerminal) Serve(port io.ReadWriter) error {
	t.mu.Lock()
	t.port = port
	t.mu.Unlock()
	defer func() {
		t.mu.Lock()
		t.port = nil
		t.mu.Unlock()
	}()
	var split beidou.Splitter
	buf := make([]byte, 4096)
	for {
		n, err := port.Read(buf)
		var answers []beidou.Sentence
		split.Feed(buf[:n], func(x beidou.Sentence) { answers = append(answers, t.answer(x)...) })
		for _, a := range answers {
			t.write(a)
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrClosedPipe) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("peer: beidou terminal: %w", err)
		}
	}
}

// write writes a sentence to the host.
func (t *BeidouTerminal) write(x beidou.Sentence) {
	t.mu.Lock()
	port, c := t.port, t.card
	t.mu.Unlock()
	if port == nil || c.Mute {
		return
	}
	b := x.Append(nil)
	if c.Halves {
		b = append(append([]byte(nil), b[:len(b)/2]...), b...)
	}
	_, _ = port.Write(b)
}

// answer returns the replies to a sentence. CCICA (generation 2) and CCICR (3) ask about the card, CCTXA (2)
// and CCTCQ (3) send a message, and CCRMO gets the signal strengths.
func (t *BeidouTerminal) answer(x beidou.Sentence) (out []beidou.Sentence) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.card.Echo {
		echo := beidou.Sentence{Name: x.Name}
		for _, field := range x.Fields {
			echo.Fields = append(echo.Fields, bytes.Clone(field)) // the next sentence overwrites it
		}
		out = append(out, echo)
	}
	c := t.card
	asksAboutCard := (x.Name == "CCICA" && c.Generation == 2) || (x.Name == "CCICR" && c.Generation == 3)
	if asksAboutCard && c.SelfCheck && !c.Missing {
		beams, period := strings.Repeat("0,", 21), int(c.Period.Seconds())
		fields := fmt.Sprintf("%d,036,%s%d,%d,%d,0,68.06,52,102706", c.Number, beams, period, c.Level, c.Bits)
		out = append(out, beidou.NewSentence("BDZDX", strings.Split(fields, ",")...))
	}
	switch {
	case t.card.Unheard > 0 && asksAboutCard:
		t.card.Unheard--
	case x.Name == "CCICA" && (c.Generation == 2 || c.Both):
		if c.Missing || c.Generation != 2 {
			return append(out, beidou.NewSentence("BDICI", "0000000", "00000000", "0000000", "0", "0", "0", "N", "0"))
		}
		n := fmt.Sprintf("%07d", c.Number)
		return append(out, beidou.NewSentence("BDICI", n, "0"+n, fmt.Sprintf("%07d", c.Broadcast), "6", strconv.Itoa(int(c.Period.Seconds())), strconv.Itoa(c.Level), "N", "0"))
	case x.Name == "CCICR" && (c.Generation == 3 || c.Both):
		n := c.Number
		if c.Missing || c.Generation != 3 {
			n = 0
		}
		fields := fmt.Sprintf("%d,%d,0,3,0,N,2,N,1,0,0,3,1,%d,%d,0,0,1,1,21,0,0,0", n, c.Broadcast, int(c.Period.Seconds()), c.Level)
		return append(out, beidou.NewSentence("BDICP", strings.Split(fields, ",")...))
	case x.Name == "CCRMO" && c.Generation == 2:
		return append(out, beidou.NewSentence("BDBSI", "03", "05", "0", "0", "4", "0", "3", "0", "0", "0", "0", "0"))
	case x.Name == "CCTXA" && c.Generation == 2 && len(x.Fields) == 4:
		return append(out, t.handleSendRequest(x.Name[2:], x.Fields[0], string(x.Fields[2]), x.Fields[3])...)
	case x.Name == "CCTCQ" && c.Generation == 3 && len(x.Fields) == 6:
		coding, _ := strconv.Atoi(string(x.Fields[3])) // generation 3 counts the codings from 1
		return append(out, t.handleSendRequest(x.Name[2:], x.Fields[0], strconv.Itoa(coding-1), x.Fields[4])...)
	}
	return out
}

// Codings of a payload, as generation 2 numbers them. Generation 3 adds 1.
const (
	codingChinese = "0"
	codingBinary  = "1"
	codingMixed   = "2"
)

// handleSendRequest accepts or refuses a message, and returns the feedback (BDFKI). The caller holds mu.
func (t *BeidouTerminal) handleSendRequest(command string, dest []byte, coding string, payload []byte) []beidou.Sentence {
	now, c := time.Now(), t.card
	to, err := strconv.ParseUint(string(dest), 10, 32)
	// An octet of Chinese counts as 7 bits, a hexadecimal digit as 4.
	bits := map[string]int{codingChinese: 7, codingBinary: 4, codingMixed: 4}[coding] * len(payload)
	periodLeft := time.Duration(0)
	if !t.lastSent.IsZero() {
		periodLeft = c.Period + c.Slower - now.Sub(t.lastSent)
	}
	badHex := coding != codingChinese && strings.Trim(string(payload), "0123456789ABCDEF") != "" // all but Chinese is hex
	reason := c.Refusal
	switch {
	case c.Missing:
		reason = reasonNoCard
	case reason != reasonSent: // the card's own Refusal stands
	case periodLeft > 0:
		reason = reasonTooEarly
	case err != nil, len(payload) == 0, bits > c.Bits, badHex, slices.Contains(c.Forbidden, uint32(to)):
		reason = reasonNoPermission
	}
	if reason == reasonSent {
		t.lastSent = now
	}
	if reason == reasonTooEarly && c.Keeps {
		dest, payload := bytes.Clone(dest), bytes.Clone(payload) // the next sentence overwrites them
		t.sky.running.Go(func() {
			time.Sleep(periodLeft)
			t.mu.Lock()
			feedback := t.handleSendRequest(command, dest, coding, payload)
			t.mu.Unlock()
			for _, x := range feedback {
				t.write(x)
			}
		})
	}
	t.sky.send(BeidouSent{At: now, From: c.Number, To: uint32(to), Bits: bits, Reason: reason, Payload: append([]byte(nil), payload...)}, coding)
	if reason == reasonSent && c.NoFeedback {
		return nil
	}
	waitSeconds := int(max(periodLeft, 0).Seconds())
	accepted := "Y"
	if reason != reasonSent {
		accepted = "N"
	}
	if c.Generation == 3 {
		return []beidou.Sentence{beidou.NewSentence("BDFKI", now.UTC().Format("150405"), command, accepted, strconv.Itoa(reason), strconv.Itoa(waitSeconds))}
	}
	// Generation 2 has its own codes for the reasons, and gives the wait as minutes and seconds.
	inhibited := cmp.Or(map[int]string{reasonInhibited: "1", reasonSilence: "3", reasonNoSignal: "4"}[reason], "0")
	return []beidou.Sentence{beidou.NewSentence("BDFKI", command, accepted, "Y", inhibited, fmt.Sprintf("%02d%02d", waitSeconds/60, waitSeconds%60))}
}

// send logs a request, and delivers an accepted message after its delay.
func (s *BeidouSky) send(x BeidouSent, coding string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x.Lost = x.Reason == reasonSent && s.random.Float64() < s.cfg.Loss
	x.Delay = s.cfg.DelayMin
	if s.cfg.DelayMax > x.Delay {
		x.Delay += time.Duration(s.random.Int64N(int64(s.cfg.DelayMax - x.Delay)))
	}
	s.log = append(s.log, x)
	for _, to := range append([]*BeidouTerminal{s.terminals[x.To]}, s.listeners[x.To]...) {
		if x.Reason == reasonSent && !x.Lost && to != nil {
			s.running.Go(func() {
				time.Sleep(x.Delay)
				to.receive(x.From, x.To, coding, x.Payload)
			})
		}
	}
}

// Wait returns when no message is on its way any more.
func (s *BeidouSky) Wait() { s.running.Wait() }

// receive passes a message to the host.
func (t *BeidouTerminal) receive(from, to uint32, coding string, payload []byte) {
	t.mu.Lock()
	c := t.card
	t.mu.Unlock()
	if c.Missing {
		return
	}
	source := []byte(fmt.Sprintf("%07d", from))
	if c.Generation == 2 {
		t.write(beidou.Sentence{Name: "BDTXR", Fields: [][]byte{[]byte("1"), source, []byte(coding), nil, payload}})
		return
	}
	kind, _ := strconv.Atoi(coding)
	fields := [][]byte{source, []byte(fmt.Sprintf("%07d", to)), []byte("2"), []byte(time.Now().UTC().Format("150405")), []byte(strconv.Itoa(kind + 1)), []byte("0"), payload}
	if c.FieldsFewer {
		fields = append(fields[:5], payload)
	}
	t.write(beidou.Sentence{Name: "BDTCI", Fields: fields})
}

// Type sends a text in GB 18030 to another card, as from a handset without a host. It reports whether the
// card could send.
func (t *BeidouTerminal) Type(to uint32, words []byte) bool {
	return t.sendWithoutHost(to, codingMixed, fmt.Appendf(nil, "A4%X", words)) // a mixed payload begins with A4
}

// SendCode is Type for any octets, in the binary coding (代码).
func (t *BeidouTerminal) SendCode(to uint32, payload []byte) bool {
	return t.sendWithoutHost(to, codingBinary, fmt.Appendf(nil, "%X", payload))
}

func (t *BeidouTerminal) sendWithoutHost(to uint32, coding string, payload []byte) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.lastSent
	t.handleSendRequest("TXA", []byte(strconv.FormatUint(uint64(to), 10)), coding, payload)
	return !t.lastSent.Equal(before)
}

// Report reports the position of another card to the host, as a commander's terminal does.
func (t *BeidouTerminal) Report(from uint32, at time.Time, lat, lon float64) {
	angle := func(v float64, width int) string { // whole degrees, then minutes
		whole := int(v)
		return fmt.Sprintf("%0*d%07.4f", width, whole, (v-float64(whole))*60)
	}
	t.write(beidou.NewSentence("BDDWR", "3", fmt.Sprintf("%07d", from), at.UTC().Format("150405.00"), angle(lat, 2), "N", angle(lon, 3), "E", "61", "M", "0", "M", "0", "V", "V", "L"))
}

// ServePTY serves on a pseudoterminal until ctx ends, and returns its path, such as /dev/pts/7.
func (t *BeidouTerminal) ServePTY(ctx context.Context) (path string, err error) {
	return servePTY(ctx, func(port io.ReadWriter) { _ = t.Serve(port) })
}

// ServeTCP offers the terminal as a serial device server does, until the listener is closed.
func (t *BeidouTerminal) ServeTCP(l net.Listener) {
	for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
		_ = t.Serve(conn) // until the other end closes
		_ = conn.Close()
	}
}
