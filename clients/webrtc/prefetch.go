package webrtc

import (
	"sync/atomic"
	"unsafe"

	"github.com/guantong-net/guantong/fusion/voice"
)

// A listener's state has left the processor's cache when its next packet comes, and waiting for it takes longer
// than encrypting. So it is requested for several listeners at once.

const (
	prefetchGroup = 16  // listeners
	cipherOctets  = 768 // the round keys and the table of crypto/cipher's AES-GCM
	packerOctets  = 256 // a packer's fields and its first frames
)

// cacheHints are addresses that can be read without Session.outMu. They are only prefetched, so an outdated
// one does no harm.
type cacheHints struct{ cipher, packer atomic.Uintptr }

// prefetchTargets requests the sessions, and then what they point to.
func prefetchTargets(to []voice.Target) {
	for i := range to {
		if k, ok := to[i].Sink.(*sink); ok {
			x := k.session
			prefetch(uintptr(unsafe.Pointer(x)), unsafe.Offsetof(x.outCtx))
		}
	}
	for i := range to {
		if k, ok := to[i].Sink.(*sink); ok {
			k.session.prefetchSlot(slotOf(to[i].Handle))
		}
	}
}

func (x *Session) prefetchSlot(index int) {
	if index < len(x.slots) {
		prefetch(uintptr(unsafe.Pointer(&x.slots[index])), unsafe.Sizeof(slot{}))
	}
	if address := x.hints.packer.Load(); address != 0 {
		prefetch(address, packerOctets)
	}
	if address := x.hints.cipher.Load(); address != 0 {
		prefetch(address, cipherOctets)
	}
}
