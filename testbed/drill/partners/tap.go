package partners

import (
	"bytes"
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/partnerlink"
)

// tap stands in a link. It can read the frames because the drill puts the tap's key into the invitation.
type tap struct {
	servers []*httptest.Server
	cut     atomic.Bool

	mu     sync.Mutex
	frames [][]byte
}

// openTap listens on loopback for each address of an invitation, and returns the invitation that leads through it.
func openTap(real partnerlink.Invitation) (*tap, partnerlink.Invitation, error) {
	certificate, err := partnerlink.NewCertificate([]byte("the drill's tap"))
	if err != nil {
		return nil, real, err
	}
	t, tapped := &tap{}, partnerlink.Invitation{Pin: partnerlink.PinOf(certificate), Secret: real.Secret}
	for _, address := range real.Addresses {
		s := httptest.NewUnstartedServer(t.passTo(address, real.Pin))
		s.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}, MinVersion: tls.VersionTLS13}
		s.StartTLS()
		t.servers, tapped.Addresses = append(t.servers, s), append(tapped.Addresses, s.Listener.Addr().String())
	}
	return t, tapped, nil
}

func (t *tap) passTo(address string, pin []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		header := http.Header{}
		for _, name := range []string{"Authorization", partnerlink.KeyHeader, partnerlink.SiteHeader} {
			header.Set(name, r.Header.Get(name))
		}
		dialer := websocket.Dialer{TLSClientConfig: partnerlink.Pinned(pin)}
		far, _, err := dialer.DialContext(r.Context(), "wss://"+address+partnerlink.Path, header)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		near, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			_ = far.Close()
			return
		}
		go t.pass(near, far)
		t.pass(far, near)
	}
}

// pass drops the frames from a cut on, and tells neither side. It never resumes, since TCP leaves no gaps.
func (t *tap) pass(from, to *websocket.Conn) {
	defer func() { _ = to.Close() }()
	for cut := false; ; {
		kind, data, err := from.ReadMessage()
		if err != nil {
			return
		}
		t.keep(data)
		if cut = cut || t.cut.Load(); !cut && to.WriteMessage(kind, data) != nil {
			return
		}
	}
}

func (t *tap) keep(data []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.frames = append(t.frames, data)
}

// all returns everything that has crossed.
func (t *tap) all() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Join(t.frames, []byte("\n"))
}

func (t *tap) close() {
	for _, s := range t.servers {
		s.Close()
	}
}
