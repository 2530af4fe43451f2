package sipstack

import (
	"sync"

	"github.com/emiago/sipgo/sip"
)

// maxDatagram is the longest payload of one UDP datagram over IPv4, in octets.
const maxDatagram = 65507

// allowLong makes the stack send long messages over UDP too, as IP fragments. By default it refuses them, so
// a caller behind four proxies would get no answer. The library has one limit for all its stacks, of which it
// subtracts 200 octets.
var allowLong = sync.OnceFunc(func() { sip.UDPMTUSize = maxDatagram + 200 })
