package rtsp

import (
	"testing"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// publish announces a camera and begins to send. Only the server or the end of the test closes it.
func publish(t *testing.T, address, user string) (gone <-chan error, err error) {
	t.Helper()
	c := &gortsplib.Client{}
	medium := &description.Media{Type: description.MediaTypeVideo, Formats: []format.Format{&format.H264{PayloadTyp: 96, PacketizationMode: 1}}}
	if err := c.StartRecording("rtsp://"+user+":a%20long%20one@"+address+"/drone", &description.Session{Medias: []*description.Media{medium}}); err != nil {
		return nil, err
	}
	t.Cleanup(c.Close)
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	return ended, nil
}

// TestACameraComesBackByAnotherWay checks that a camera replaces its own old session, but not one of another
// account.
func TestACameraComesBackByAnotherWay(t *testing.T) {
	sw := newSwitch(t)
	s := newTestServer(sw, nil)
	s.deps.Account = func(user string) (Account, bool) {
		return Account{User: user, HA1: identity.ExtensionSecret(user, realm, password).MD5, Unit: 10801}, true
	}
	address := serve(t, s)
	first, err := publish(t, address, "10801")
	if err != nil {
		t.Fatal(err)
	}
	before := sw.Source(fusion.ID{9})
	if _, err := publish(t, address, "10802"); err == nil {
		t.Error("another account replaced the camera's session")
	}
	if _, err := publish(t, address, "10801"); err != nil {
		t.Fatalf("a camera that comes again: %v", err)
	}
	if now := sw.Source(fusion.ID{9}); now == nil || now == before {
		t.Error("the new session's pictures are not the source")
	}
	await(t, "the end of the old session", first)
	if sw.Source(fusion.ID{9}) == nil {
		t.Error("closing the old session removed the new one's source")
	}
}
