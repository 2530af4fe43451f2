package datadir

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// KeyFile returns the path of a file among the keys.
func (d *Dir) KeyFile(name string) string { return filepath.Join(d.Config.Data, "keys", name) }

// OpenAuthority opens the site's CA, or creates it for a new site.
func (d *Dir) OpenAuthority() (*pki.Authority, error) {
	certFile, keyFile := d.KeyFile("ca.pem"), d.KeyFile("ca.key")
	cert, err := os.ReadFile(certFile)
	if errors.Is(err, os.ErrNotExist) {
		if _, err := os.Stat(filepath.Join(d.Config.Data, "record")); err == nil {
			return nil, fmt.Errorf("%s is missing, but the directory holds a site. Nodes, browsers and other sites "+
				"wouldn't trust a new CA. Put the file back: it is the last certificate in server.pem and node.pem "+
				`beside it, "guantong ca" prints it at another node, and a backup holds it`, certFile)
		}
		return d.NewAuthority(certFile, keyFile)
	}
	if err != nil {
		return nil, err
	}
	key, err := d.Vault.ReadFile(keyFile)
	if err != nil {
		return nil, err
	}
	return pki.LoadAuthority(cert, key, rand.Reader)
}

// NewAuthority creates a CA, and saves it.
func (d *Dir) NewAuthority(certFile, keyFile string) (*pki.Authority, error) {
	if err := os.MkdirAll(filepath.Dir(keyFile), 0o700); err != nil {
		return nil, err
	}
	a, err := pki.NewAuthority("Guantong "+d.Config.Site.Name, rand.Reader, time.Now())
	if err != nil {
		return nil, err
	}
	key, err := a.Key()
	if err != nil {
		return nil, err
	}
	// Write the key first: a certificate without its key would be taken for a complete CA.
	if err := d.Vault.WriteFile(keyFile, key); err != nil {
		return nil, err
	}
	return a, errors.Join(osdir.WriteFile(certFile, a.Certificate()), osdir.Sync(d.Config.Data))
}

// Certificate returns the server's certificate: the operator's own, or one that the site's CA issued for all
// names by which the server is reached.
func (d *Dir) Certificate() (tls.Certificate, error) {
	c, a := d.Config, d.Authority
	if c.Console.Certificate != "" {
		cert, err := tls.LoadX509KeyPair(c.Console.Certificate, c.Console.Key)
		if err != nil {
			return cert, fmt.Errorf("console certificate: %w", err)
		}
		return cert, nil
	}
	names := ServerNames(c)
	chainFile, keyFile := d.KeyFile("server.pem"), d.KeyFile("server.key")
	if cert, err := d.LoadPair(chainFile, keyFile); err == nil && a.Fits(cert, names, time.Now()) {
		return cert, nil
	}
	p := d.unsavedCert
	if cert, err := tls.X509KeyPair(p.chain, p.key); err != nil || !a.Fits(cert, names, time.Now()) {
		if p.chain, p.key, err = a.Issue(names, time.Now()); err != nil {
			return tls.Certificate{}, err
		}
	}
	switch err := errors.Join(d.Vault.WriteFile(keyFile, p.key), osdir.WriteFile(chainFile, p.chain)); {
	case errors.Is(err, syscall.ENOSPC): // a new one at each check would lock out clients that accepted this one
		d.unsavedCert = p
	case err != nil:
		return tls.Certificate{}, err
	default:
		d.unsavedCert = pemPair{}
	}
	return tls.X509KeyPair(p.chain, p.key)
}

// pemPair is a certificate's chain with its key.
type pemPair struct{ chain, key []byte }

// NodeCertificate returns this node's certificate for other nodes. A renewed certificate keeps its key,
// because the others recognise the node by that.
func (d *Dir) NodeCertificate(self pki.NodeName) (tls.Certificate, error) {
	chainFile, keyFile := d.KeyFile("node.pem"), d.KeyFile("node.key")
	cert, err := d.LoadPair(chainFile, keyFile)
	if err == nil {
		if d.Authority.FitsNode(cert, self) {
			return cert, nil
		}
	}
	key, err := d.Vault.ReadFile(keyFile)
	var request []byte
	if errors.Is(err, os.ErrNotExist) {
		if key, request, err = pki.NewNodeKey(rand.Reader); err == nil {
			err = d.Vault.WriteFile(keyFile, key)
		}
	} else if err == nil {
		request, err = pki.RequestFor(key, rand.Reader)
	}
	if err != nil {
		return cert, err
	}
	chain, err := d.Authority.IssueNode(request, self, time.Now())
	if err != nil {
		return cert, err
	}
	// If the disk is full, use the certificate without saving it.
	if err := osdir.WriteFile(chainFile, chain); err != nil && !errors.Is(err, syscall.ENOSPC) {
		return cert, err
	}
	return tls.X509KeyPair(chain, key)
}

// OpenKeys opens the site's CA and this node's incarnation, or creates them for a new site.
func (d *Dir) OpenKeys() (err error) {
	if d.Authority, err = d.OpenAuthority(); err != nil {
		return err
	}
	_, err = d.Incarnation()
	return err
}

// Card returns this site's card without its place and addresses, and the key that signs it.
func (d *Dir) Card() (pki.Card, ed25519.PrivateKey, error) {
	key, err := d.Authority.LetterKey()
	if err != nil {
		return pki.Card{}, nil, err
	}
	boxKey, err := d.Authority.BoxKey() // for encryption
	if err != nil {
		return pki.Card{}, nil, err
	}
	return pki.Card{Site: d.Config.Site.Number, Name: d.Config.Site.Name, CA: d.Authority.Root().Raw,
		Key: key.Public().(ed25519.PublicKey), Box: boxKey.PublicKey().Bytes()}, key, nil
}
