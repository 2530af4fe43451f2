package pki_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

func credential(t *testing.T) (pki.Credential, pki.Card) {
	t.Helper()
	home, err := pki.NewAuthority("site 1", rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	key, err1 := home.LetterKey()
	box, err2 := home.BoxKey()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	card := pki.Card{Site: 1, Name: "县", CA: home.Root().Raw, Key: key.Public().(ed25519.PublicKey), Box: box.PublicKey().Bytes(), Addresses: []string{"10.0.0.1:7400"}}
	c, terminalCard, err := pki.NewCredential(10801, "山口", 1, card, key, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return c, terminalCard
}

func TestATerminalIsKnownByItsCredential(t *testing.T) {
	c, card := credential(t)
	data, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	c, err = pki.ReadCredential(data)
	if err != nil || c.Unit != 10801 {
		t.Fatalf("%+v, %v", c, err)
	}
	cert, name, err := c.Certificate(1<<32|5, time.Now())
	if err != nil || name.Site != fusion.Number(10801).Terminal() {
		t.Fatal(name, err)
	}
	leaf, err := x509.ParseCertificate(cert.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	cs := tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	ca := func(s fusion.Site) []byte {
		if s == card.Site {
			return card.CA
		}
		return nil
	}
	if got, err := pki.VerifySite(cs, ca, time.Now()); err != nil || got != name {
		t.Fatal(got, err)
	}
	_, other := credential(t)
	if _, err := pki.VerifySite(cs, func(fusion.Site) []byte { return other.CA }, time.Now()); err == nil {
		t.Fatal("the terminal's earlier authority is still good after it was enrolled anew")
	}
}

func TestACredentialOfThePreviousReleaseIsReadAndPromisesNoRecords(t *testing.T) {
	c, _ := credential(t)
	for format, want := range map[string]bool{c.Format: true, "guantong-terminal-1": false} {
		c.Format = format
		data, _ := json.Marshal(c)
		if got, err := pki.ReadCredential(data); err != nil || got.ReadsRecords() != want {
			t.Errorf("%s: %v", format, err)
		}
	}
}

func TestACredentialThatIsNotWholeIsRefused(t *testing.T) {
	c, _ := credential(t)
	for name, change := range map[string]func(*pki.Credential){
		"another format":   func(c *pki.Credential) { c.Format = "x" },
		"another site":     func(c *pki.Credential) { c.Unit = 20801 },
		"no unit":          func(c *pki.Credential) { c.Unit = 5 },
		"another key":      func(c *pki.Credential) { o, _ := credential(t); c.CAKey = o.CAKey },
		"no home":          func(c *pki.Credential) { c.Home = "" },
		"a card cut short": func(c *pki.Credential) { c.Home = c.Home[:len(c.Home)-4] },
	} {
		bad := c
		change(&bad)
		data, err := json.Marshal(bad)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := pki.ReadCredential(data); !errors.Is(err, pki.ErrBadCredential) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzReadCredential(f *testing.F) {
	f.Add([]byte(`{"format":"guantong-terminal-1","unit":10801,"name":"x","counter":1}`))
	f.Fuzz(func(_ *testing.T, data []byte) { _, _ = pki.ReadCredential(data) })
}
