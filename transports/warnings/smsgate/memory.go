package smsgate

import (
	"hash/crc32"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// Failure is why a gateway is down. Only a text, from any node, shows that it has ended, so it outlasts a restart.
type Failure struct {
	URL        uint32 // a checksum, since a URL may hold a secret
	Fault, Why string
}

// Memory keeps a Failure.
type Memory interface {
	Load() (Failure, error)
	Save(Failure) error
}

type savedFailure struct {
	sync.Mutex
	fault string
}

func (g *Gateway) recallFailure() {
	if g.deps.Memory == nil {
		return
	}
	f, _ := g.deps.Memory.Load() // without it, the gateway is untried
	if g.saved.fault = f.Fault; f.URL != g.urlSum() {
		return
	}
	if g.Fail(f.Fault, f.Why); f.Fault == transports.FaultNoCredit {
		g.credit.noteText(fusion.E(fusion.BadRequest, "sms_refused", "%s", f.Why))
	}
}

func (g *Gateway) saveFailure() {
	g.saved.Lock()
	defer g.saved.Unlock()
	var f Failure
	if s := g.State(); !s.Up {
		f = Failure{g.urlSum(), s.Fault, s.Why}
	}
	if g.deps.Memory != nil && f.Fault != g.saved.fault && g.deps.Memory.Save(f) == nil {
		g.saved.fault = f.Fault
	}
}

func (g *Gateway) urlSum() uint32 { return crc32.ChecksumIEEE([]byte(g.cfg.URL)) }
