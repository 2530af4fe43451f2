package county

import (
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/guantong-net/guantong/testbed/fake/hf"
)

const shortwaveRate = 300 // bit/s

type shortwaveSettings struct {
	Port, Commands, Call string
	Rate                 int
	Stations             []string
}

// shortwaveLine is a frequency between the county's modem and one township's. A cut breaks the township's radio.
type shortwaveLine struct {
	air       *hf.Air
	near, far *serialDevice
}

func newShortwaveLine(county, township *site) *shortwaveLine {
	air := hf.New(hf.Config{Rate: shortwaveRate})
	return &shortwaveLine{air, addModem(air, county, township), addModem(air, township, county)}
}

func addModem(air *hf.Air, at, other *site) *serialDevice {
	n, modem := at.deviceNode(), air.Modem()
	d := attach(&n.machine, func(ports []io.ReadWriter) {
		var copying sync.WaitGroup
		for i, end := range []net.Conn{modem.Data(), modem.Commands()} {
			copying.Go(func() { _, _ = io.Copy(end, ports[i]); modem.Off() })
			copying.Go(func() { _, _ = io.Copy(ports[i], end); modem.Off() })
		}
		copying.Wait()
	}, "shortwave-data", "shortwave-commands")
	call := func(s *site) string { return fmt.Sprint("DEMO", s.number) }
	n.settings.Shortwave = &shortwaveSettings{d.ports[0].Name, d.ports[1].Name, call(at), shortwaveRate,
		[]string{fmt.Sprintf("{site: %d, call: %s}", other.number, call(other))}}
	return d
}

func (l *shortwaveLine) setCut(cut bool) error { return l.far.setBroken(cut) }

func (l *shortwaveLine) reading() Reading {
	_, octets := l.air.Used()
	return Reading{Dead: !l.near.works() || !l.far.works(), Rate: shortwaveRate, Octets: octets}
}
