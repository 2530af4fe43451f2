package field

import (
	"sync"

	"github.com/guantong-net/guantong/fusion/bearer"
)

// homeRefusal follows whether the home site refuses this terminal, as it does after a revocation. The zero
// value knows of no refusal.
type homeRefusal struct {
	mu      sync.Mutex
	latest  *bearer.Connection // nil after its end was noted
	refused bool               // by the last connection that has ended
}

// connected notes a new connection. The site hasn't judged our certificate yet.
func (r *homeRefusal) connected(c bearer.Connection) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteEnd()
	r.latest = &c
}

// stands reports whether the site's last word was a refusal. The site accepts us again by greeting on a link.
func (r *homeRefusal) stands(greeted bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if greeted && r.latest != nil {
		r.refused = false
	}
	r.noteEnd()
	return r.refused
}

func (r *homeRefusal) noteEnd() {
	if r.latest == nil {
		return
	}
	select {
	case <-r.latest.Done:
		r.refused, r.latest = r.latest.Reason() == bearer.CertificateRefused, nil
	default:
	}
}
