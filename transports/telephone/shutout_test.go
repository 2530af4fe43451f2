package telephone

import (
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
)

// mutableAccounts is an accountList that a test replaces.
type mutableAccounts struct{ atomic.Pointer[accountList] }

func (b *mutableAccounts) ByUser(user string) (Account, bool)        { return b.Load().ByUser(user) }
func (b *mutableAccounts) ByUnit(unit fusion.Number) (Account, bool) { return b.Load().ByUnit(unit) }

// registerAndCall registers the telephone 1001 at a server and calls.
func registerAndCall(t *testing.T, s *Server) *telephones.Handset {
	t.Helper()
	c := telephones.Config{Local: netip.MustParseAddr("127.0.0.1"), User: "1001", Password: "pw-1001"}
	h, err := telephones.Connect(t.Context(), s.Addr("udp").String(), "2000", c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Close)
	return h
}

// A node that is gone can't withdraw what it has told the others about a telephone.
func TestAnOldPasswordIsWorthNothingAtAnotherNode(t *testing.T) {
	acc, accounts := extension(11001, "1001"), &mutableAccounts{}
	accounts.Store(&accountList{acc})
	site := &siteContacts{byNode: make(map[string]map[fusion.Number][]Contact)}
	old, next, cfg := newSwitchboard(t), newSwitchboard(t), Config{UDP: "127.0.0.1:0"}
	a := serveWith(t, cfg, Deps{Accounts: accounts, Incoming: old, Events: old, Told: site.told("a")})
	b := serveWith(t, cfg, Deps{Accounts: accounts, Incoming: next, Events: next, Elsewhere: site.elsewhere("b")})
	registerAndCall(t, a)
	old.wait("a seat", old.has("seated"))
	carried := old.lines[0].(switchboard.Carrier).Carry()
	old.lines[0].Hang(switchboard.Moved)
	if !b.Registered(11001) {
		t.Fatal("the other node doesn't know the telephone")
	}

	secret := identity.ExtensionSecret("1001", "guantong", "another password")
	acc.HA1MD5, acc.HA1SHA256 = secret.MD5, secret.SHA256
	accounts.Store(&accountList{acc})
	if b.Registered(11001) {
		t.Error("the telephone can still be called")
	}
	if _, err := b.TakeUp(t.Context(), carried); fusion.ReasonOf(err) != "extension_unknown" {
		t.Errorf("its call is taken over: %v", err)
	}
}
