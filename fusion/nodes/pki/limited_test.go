package pki

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

func countyCA(t *testing.T) *Authority {
	t.Helper()
	a, err := NewAuthority("Guantong 平江县", rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func limit(t *testing.T, a *Authority, names ...string) LimitedCA {
	t.Helper()
	limits := NewLimits()
	for _, name := range names {
		if err := limits.Add(name); err != nil {
			t.Fatal(err)
		}
	}
	ca, err := a.Limit(limits)
	if err != nil {
		t.Fatal(err)
	}
	return ca
}

func accepts(root *x509.Certificate, c *tls.Certificate, host string) bool {
	options := x509.VerifyOptions{DNSName: host, Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	options.Roots.AddCert(root)
	for _, der := range c.Certificate[1:] {
		bridge, _ := x509.ParseCertificate(der)
		options.Intermediates.AddCert(bridge)
	}
	_, err := c.Leaf.Verify(options)
	return err == nil
}

func TestEachCAWorksWithinItsLimitsWhateverOtherNamesTheServerHas(t *testing.T) {
	a := countyCA(t)
	older := limit(t, a, "gt.example", "10.0.0.0/8", "2001:db8::1")
	newer := limit(t, a, "gt.example", "10.0.0.0/8", "new.example", "192.0.2.1")
	server := Always(issue(t, a, time.Now(), "notgt.example", "b.gt.example", "new.example",
		"10.9.9.9", "192.0.2.1", "2001:db8::2"))
	chains := &Chains{Authority: a, Server: server, Limited: []LimitedCA{newer, older}}
	for _, c := range []struct {
		hosts        string // the last one is opened
		older, newer bool
	}{
		{"B.gt.example", true, true}, {"10.9.9.9", true, true}, {"new.example", false, true},
		{"2001:db8::2", true, false}, {"notgt.example", false, false}, {"10.9.9.9 192.0.2.1", false, true},
	} {
		hosts := strings.Fields(c.hosts)
		shown, err := chains.For(hosts[0], hosts[1:]...)
		if err != nil {
			t.Fatal(err)
		}
		for root, want := range map[*x509.Certificate]bool{a.Root(): true, older.Root: c.older, newer.Root: c.newer} {
			if accepts(root, shown, hosts[len(hosts)-1]) != want {
				t.Errorf("%s, with a CA for %v: not %v", c.hosts, LimitsOf(root).List(), want)
			}
		}
		restarted := &Chains{Authority: a, Server: server, Limited: chains.Limited}
		if again, err := restarted.For(hosts[0], hosts[1:]...); err != nil || !again.Leaf.Equal(shown.Leaf) {
			t.Errorf("%s: another certificate after a restart: %v", c.hosts, err)
		}
	}
	if _, ok := countyCA(t).ReadLimited(older.Root.Raw, older.Bridge.Raw); ok {
		t.Error("a limited CA outlives the site's")
	}
}

func TestTheSiteKeyIsWorthlessForOtherWebsites(t *testing.T) {
	needs.Programs(t, "openssl")
	a := countyCA(t)
	ca := limit(t, a, "gt.example", "10.1.2.3")
	careless := *ca.Root // as a device that ignores a root's constraints sees it
	careless.Extensions, careless.PermittedDNSDomains, careless.PermittedIPRanges = nil, nil, nil
	file := func(c *x509.Certificate) string {
		name := filepath.Join(t.TempDir(), "pem")
		if err := os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	for host, want := range map[string]bool{
		"gt.example": true, "10.1.2.3": true, "bank.example": false, "10.1.2.4": false, "2001:db8::1": false,
	} {
		c := issue(t, a, time.Now(), host, "localhost")
		c.Certificate[1] = ca.Bridge.Raw
		if accepts(&careless, &c, host) != want {
			t.Errorf("%s: the bridge alone doesn't say %v", host, want)
		}
		out, err := exec.CommandContext(t.Context(), "openssl", "verify", "-x509_strict", "-purpose", "sslserver",
			"-trusted", file(ca.Root), "-untrusted", file(ca.Bridge), file(c.Leaf)).CombinedOutput()
		if (err == nil) != want || strings.Contains(string(out), "permitted subtree violation") == want {
			t.Errorf("%s: openssl: %v: %s", host, err, out)
		}
	}
}

func TestLimitsNeverIncludeOtherPeoplesWebsites(t *testing.T) {
	for _, text := range []string{
		"", ".", "cn", "Cloud", "gov.cn", "*.com", "github.io", "a b", "应急", "a.example:443",
		"0.0.0.0/0", "::/0", "10.0.0.0/7", "::ffff:0:0/96",
	} {
		if limits := NewLimits(); limits.Add(text) == nil {
			t.Errorf("%q gives %v", text, limits.List())
		}
	}
	if _, err := countyCA(t).Limit(Limits{}); err == nil {
		t.Error("a CA without limits was made")
	}
}

func TestOpenSSLKeepsAnOlderCAAndItsLimits(t *testing.T) {
	needs.Programs(t, "openssl")
	a := countyCA(t)
	older, newer := limit(t, a, "gt.example", "10.1.2.3"), limit(t, a, "gt.example", "new.example", "10.1.2.3")
	file := func(text []byte, more ...*x509.Certificate) string {
		for _, c := range more {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
		}
		name := filepath.Join(t.TempDir(), "pem")
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	for host, want := range map[string]bool{"gt.example": true, "new.example": false} {
		for _, mode := range []string{"-x509_strict", "-partial_chain"} { // curl uses the second
			out, err := exec.CommandContext(t.Context(), "openssl", "verify", mode,
				"-trusted", file(older.PEMWithBridge()), "-untrusted", file(nil, newer.Bridge, older.Bridge),
				file(nil, issue(t, a, time.Now(), host).Leaf)).CombinedOutput()
			if (err == nil) != want {
				t.Errorf("%s, %s: %v: %s", host, mode, err, out)
			}
		}
	}
}
