package server

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"io"
	"io/fs"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/wire"
)

func TestTAKPackagesNeedAnAddressThatAppsCanReach(t *testing.T) {
	for settings, valid := range map[tak.Settings]bool{
		{}:                         true,
		{Listen: "192.0.2.1:8089"}: true,
		{Listen: "[::]:8089"}:      false,
		{Listen: ":8089"}:          false,
		{Listen: ":8089", Announce: "tak.county.example:8089"}: true,
	} {
		settings.MaxClients = 1
		if err := settings.Check(); (err == nil) != valid {
			t.Errorf("%+v: %v", settings, err)
		}
	}
}

// takCredentials returns what a device gets from its package.
func takCredentials(t *testing.T, p wire.TAKPackage) *tls.Config {
	archive, err := zip.NewReader(bytes.NewReader(p.ZIP), int64(len(p.ZIP)))
	noError(t, err)
	file := func(name string) []byte {
		data, err := fs.ReadFile(archive, "pem/"+name)
		noError(t, err)
		return data
	}
	certificate, err := tls.X509KeyPair(file("client.pem"), file("client.key"))
	noError(t, err)
	config := &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(file("ca.pem"))
	return config
}

func TestATAKPackageStillWorksAfterARestart(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.StartFirstNodeWith("tak:\n  listen: \"127.0.0.1:0\"\n")
	must := func(errs ...error) {
		t.Helper()
		if err := cmp.Or(errs...); err != nil {
			t.Fatal(err)
		}
	}
	call := func(method, path string, body, reply any) {
		t.Helper()
		must(n.Session.Load().Call(t.Context(), method, path, body, reply))
	}
	var p wire.TAKPackage
	call(http.MethodPost, "/tak/devices", wire.TAKRequest{Name: "ADS-B", Feed: true}, &p)
	config := takCredentials(t, p)

	n.Process.Kill()
	r.Restart(n)
	var devices wire.TAKDevices
	call(http.MethodGet, "/tak/devices", nil, &devices)
	conn, err := tls.Dial("tcp", devices.Address, config)
	must(err)
	defer func() { _ = conn.Close() }()
	_, err = io.WriteString(conn, `<event uid="1" type="a-n-A" time="2026-01-01T00:00:00Z" stale="2026-01-01T00:05:00Z">`+
		`<point lat="30" lon="120"/></event>`)
	must(err)
	r.Until(20*time.Second, "the aircraft to be shown", func() bool {
		var targets wire.FeedTargets
		call(http.MethodGet, "/tak/targets", nil, &targets)
		return len(targets.Items) == 1
	})
}
