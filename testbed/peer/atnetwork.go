package peer

import (
	"encoding/hex"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/warthog618/sms/encoding/tpdu"
)

// ATNetwork carries short messages between phones. They arrive late, and some are lost.
type ATNetwork struct {
	loss  float64
	delay time.Duration // longest delay; the shortest is a third of it

	mu     sync.Mutex
	rnd    *rand.Rand
	phones map[string]*ATModem
}

// NewATNetwork returns a network that loses this share of the messages it accepted.
func NewATNetwork(seed uint64, loss float64, delay time.Duration) *ATNetwork {
	return &ATNetwork{loss: loss, delay: delay, rnd: rand.New(rand.NewPCG(seed, 0x534d53)), phones: make(map[string]*ATModem)}
}

// Join adds a phone with its number.
func (n *ATNetwork) Join(number string, m *ATModem) {
	m.mu.Lock()
	m.network, m.number = n, number
	m.mu.Unlock()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.phones[number] = m
}

// carry delivers a message to a phone of this network, as an SMS-DELIVER with the contents of the SMS-SUBMIT
// (3GPP 23.040 §9.2.2.1). It returns false if the network has no such phone.
func (n *ATNetwork) carry(from string, t *tpdu.TPDU) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	to := n.phones[t.DA.Number()]
	if to == nil {
		return false
	}
	if n.rnd.Float64() < n.loss {
		return true
	}
	wait := n.delay/3 + time.Duration(n.rnd.Int64N(int64(n.delay*2/3)+1))
	time.AfterFunc(wait, func() {
		d, err := tpdu.NewDeliver(tpdu.WithOA(tpdu.NewAddress(tpdu.FromNumber(from))))
		if err != nil {
			return
		}
		d.SetPID(t.PID)
		d.SetDCS(byte(t.DCS))
		d.SetUDH(t.UDH)
		d.SetUD(t.UD)
		d.SCTS = tpdu.Timestamp{Time: time.Now()}
		b, err := d.MarshalBinary()
		if err != nil {
			return
		}
		to.mu.Lock()
		defer to.mu.Unlock()
		to.store(noSMSC + strings.ToUpper(hex.EncodeToString(b)))
	})
	return true
}
