package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/acmecert"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/trustpage"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

// defaultTrustListen is the default of trust.listen in guantong.yaml. The operator didn't choose that port, so
// the server starts even if it is in use.
const defaultTrustListen = ":8080"

// browserTrust gets browsers to trust the console: by the certificate page, or by a certificate from ACME.
type browserTrust struct {
	console *console
	plain   *trustpage.Listener // nil: no plain HTTP
	acme    *acmecert.Keeper    // nil: no ACME

	refreshing sync.Mutex
	offer      atomic.Pointer[trustOffer]
	hosts      atomic.Pointer[hostCheck]
}

// openTrust creates the certificate page and the ACME client. The console's listener must be open.
func (c *console) openTrust(ctx context.Context) (*browserTrust, error) {
	t := &browserTrust{console: c}
	secret, err := c.data.Authority.ACMEKey()
	if err != nil {
		return nil, err
	}
	t.acme, err = acmecert.New(c.cfg.ACME,
		acmecert.Deps{Secret: secret, Vault: c.data.Vault, File: c.data.KeyFile("acme.json"), Now: time.Now,
			Log: c.log})
	if err != nil {
		return nil, err
	}
	if err := t.refresh(); err != nil {
		return nil, err
	}
	portIsOptional := c.cfg.Trust.Listen == defaultTrustListen
	t.plain, err = c.cfg.Trust.Open(ctx, c.cfg.Console.Listen, portIsOptional, c.log)
	return t, err
}

// certificateFor returns the console's certificate for a name or an address.
func (t *browserTrust) certificateFor(host string) *tls.Certificate {
	if c := t.acme.For(host); c != nil {
		return c
	}
	if t.console.cfg.Console.Certificate != "" {
		return t.console.cert()
	}
	var aliases []string
	if net.ParseIP(host) != nil {
		aliases = t.hosts.Load().outer
	}
	c, err := t.offer.Load().chains.For(host, aliases...)
	if err != nil {
		t.console.log.Error("no certificate for devices with a limited CA", "error", err)
		return t.console.cert()
	}
	return c
}

// certificate implements tls.Config.GetCertificate. A client that has opened an address sends no name.
func (t *browserTrust) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if hello.ServerName == partnerlink.ServerName {
		return t.console.partnerCertificate(hello)
	}
	local, _, _ := net.SplitHostPort(hello.Conn.LocalAddr().String())
	return t.certificateFor(cmp.Or(hello.ServerName, local)), nil
}

// Beside serves the certificate page at /trust/, and leaves all other paths to next.
func (t *browserTrust) Beside(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.offer.Load().page.Beside(next).ServeHTTP(w, r)
	})
}

// servePlain serves ACME's challenges and the certificate page over plain HTTP until ctx ends.
func (t *browserTrust) servePlain(ctx context.Context) error {
	page := func(w http.ResponseWriter, r *http.Request) { t.offer.Load().page.Alone().ServeHTTP(w, r) }
	return t.plain.Serve(ctx, t.acme.Beside(http.HandlerFunc(page)))
}

// forLink returns what a phone must install before it opens a link, or nil.
func (t *browserTrust) forLink(link string) *wire.SiteTrust {
	if t.acme.For(datadir.HostOfURL(link)) != nil {
		return nil
	}
	return t.forInvitations()
}

// forInvitations returns the details of the site's CA for phone invitations, or nil if the console uses the
// operator's own certificate.
func (t *browserTrust) forInvitations() *wire.SiteTrust {
	if t.console.cfg.Console.Certificate != "" {
		return nil
	}
	return &wire.SiteTrust{Port: t.plain.Port(),
		Fingerprint: trustpage.FingerprintsOf(t.offer.Load().ca).SHA256}
}

func (t *browserTrust) status() controlapi.CertificateStatus {
	return controlapi.CertificateStatus{ACME: t.acme.Status(), Limits: pki.LimitsOf(t.offer.Load().ca).List(),
		Advice: t.hosts.Load().advice()}
}

// advice says what the operator must do, or nothing.
func (h *hostCheck) advice() string {
	if len(h.lacking) == 0 {
		return ""
	}
	return fmt.Sprintf("the limited CA isn't valid for %[1]s: run 'guantong ca limit %[1]s', "+
		"and install the new CA on the devices that open the server there", strings.Join(h.lacking, " "))
}

// problems returns the words for wire.Status.Degraded.
func (t *browserTrust) problems() (words []string) {
	if problem := t.acme.Status().Problem; problem != "" {
		words = append(words, problem)
	}
	if len(t.hosts.Load().lacking) > 0 {
		words = append(words, "ca_lacks_name")
	}
	return words
}

func (t *browserTrust) metrics(gauge func(name, help string, f func() float64)) {
	gauge("ca_lacking_names", "Names and addresses of this node for which the limited CA isn't valid.",
		func() float64 { return float64(len(t.hosts.Load().lacking)) })
	if t.acme != nil {
		gauge("acme_expiry_timestamp_seconds", "When the certificate from the ACME server ends; 0 without one.",
			func() float64 { return float64(max(0, t.acme.Status().Until.Unix())) })
	}
}

// hint returns a line for the start of the server, if there is a limited CA.
func (t *browserTrust) hint() string {
	if len(t.offer.Load().chains.Limited) == 0 {
		return ""
	}
	return "  CA for smartphones and browsers " + t.console.data.KeyFile(datadir.LimitedCAFile) + "\n"
}
