package telephone

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

func TestARegistrationOutlastsARestartButNotItsPassword(t *testing.T) {
	file := sealed.JSON[map[fusion.Number][]Contact]{Name: filepath.Join(t.TempDir(), "contacts")}
	start := func(acc Account) *Server {
		b := newSwitchboard(t)
		s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{acc}, b, b)
		s.RestoreContacts(file)
		return s
	}
	acc := extension(11001, "1001")
	first := start(acc)
	far := newFarEnd(t, "udp", first.Addr("udp").String(), "127.0.0.1")
	far.to = "<sip:1001@127.0.0.1>"
	far.register(1)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	first.KeepContacts(stopped, file)
	got := start(acc).registrar.contacts(11001, first.now())
	if len(got) != 1 || got[0].flow.String() != far.conn.LocalAddr().String() {
		t.Errorf("after a restart: %+v", got)
	}
	if acc.HA1MD5 = "changed"; start(acc).Registered(11001) {
		t.Error("the telephone is registered with its old password")
	}
}
