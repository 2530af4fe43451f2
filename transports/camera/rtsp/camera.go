package rtsp

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/liberrors"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Config is the configuration of a camera that we call.
type Config struct {
	camera.PullConfig        // New sets Kind and Port
	Address           string // rtsp://host:port/path or rtsps://…, without a password
	Second            string // address of this camera's smaller stream (子码流) with the same codec; empty: none
	User, Password    string
	Transport         string // udp or tcp; empty: UDP, or TCP if that doesn't get through
	// For rtsps: SHA-256 of the camera's certificate in hexadecimal; empty: the system must trust the
	// certificate.
	Fingerprint string
}

// Check returns an error if the configuration can't work.
func (c Config) Check() error {
	if err := checkAddress("address", c.Address); err != nil {
		return err
	}
	if c.Second != "" {
		if err := checkAddress("second", c.Second); err != nil {
			return err
		}
	}
	switch {
	case c.Transport != "" && c.Transport != "udp" && c.Transport != "tcp":
		return fmt.Errorf("transport: %q is not udp or tcp", c.Transport)
	case c.Fingerprint != "" && len(fingerprint(c.Fingerprint)) != sha256.Size:
		return errors.New("fingerprint: it is not a SHA-256 in hexadecimal")
	}
	return nil
}

func checkAddress(key, address string) error {
	u, err := base.ParseURL(address)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %q is not rtsp://host:port/path", key, address)
	case u.Host == "":
		return fmt.Errorf("%s: %q names no host", key, address)
	case u.User != nil:
		return fmt.Errorf("%s: a password in it would be shown: give user and password_file", key)
	}
	return nil
}

func fingerprint(s string) []byte {
	b, err := hex.DecodeString(strings.ReplaceAll(s, ":", ""))
	if err != nil {
		return nil
	}
	return b
}

// New makes a camera's gateway and adds it to the switch.
func New(c Config, sw *video.Switch) (*camera.Pull, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	u, err := c.parse(c.Address)
	if err != nil {
		return nil, err
	}
	var second *base.URL
	if c.Second != "" {
		if second, err = c.parse(c.Second); err != nil {
			return nil, err
		}
	}
	c.Kind, c.Port = "rtsp", c.Address
	return camera.NewPull(c.PullConfig, sw, func(p *camera.Pull) camera.Caller {
		main := &caller{cfg: c, url: u, pull: p, feed: camera.NewFeed(p.Source())}
		if second != nil {
			small := &caller{cfg: c, url: second, pull: p, feed: camera.NewFeed(p.Source())}
			main.feed.Layer, small.feed.Second = camera.LargeLayer, true
			p.Double(small)
		}
		return main
	})
}

func (c Config) parse(address string) (*base.URL, error) {
	u, err := base.ParseURL(address)
	if err == nil && c.User != "" {
		u.User = url.UserPassword(c.User, c.Password)
	}
	return u, err
}

// caller implements camera.Caller.
type caller struct {
	cfg  Config
	url  *base.URL
	pull *camera.Pull
	feed *camera.Feed // of the smaller of two streams, the sound and the description are ignored
}

// Limits of a camera's connection.
const (
	ioTimeout = 10 * time.Second
	udpBuffer = 1 << 20 // octets; a key frame arrives all at once
)

func (c *caller) client() *gortsplib.Client {
	cl := &gortsplib.Client{
		Scheme: c.url.Scheme, Host: c.url.Host, ReadTimeout: ioTimeout, WriteTimeout: ioTimeout,
		UDPReadBufferSize: udpBuffer, UserAgent: "guantong", DialContext: transports.Dialer().DialContext,
		OnResponse:        c.mendResponse,
		OnPacketsLost:     func(n uint64) { c.pull.Count("lost", n) },
		OnDecodeError:     c.noteUndecodable,
		OnTransportSwitch: func(error) { c.pull.Count("switched_to_tcp", 1) },
	}
	switch c.cfg.Transport {
	case "udp":
		cl.Protocol = new(gortsplib.Protocol) // the zero value is UDP
	case "tcp":
		p := gortsplib.ProtocolTCP
		cl.Protocol = &p
	}
	if want := fingerprint(c.cfg.Fingerprint); len(want) > 0 {
		cl.TLSConfig = pinned([sha256.Size]byte(want))
	}
	return cl
}

func (c *caller) noteUndecodable(error) {
	c.pull.Count("undecodable", 1)
	c.feed.Arrived()
}

// pinned trusts only the certificate with this hash, whoever signed it. Most cameras sign their own.
func pinned(want [sha256.Size]byte) *tls.Config {
	return &tls.Config{
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection holds it against the fingerprint
		VerifyConnection: func(s tls.ConnectionState) error {
			if len(s.PeerCertificates) == 0 || sha256.Sum256(s.PeerCertificates[0].Raw) != want {
				return x509.UnknownAuthorityError{}
			}
			return nil
		},
	}
}

// connect opens the session. Both the end of ctx and release close the client.
func (c *caller) connect(ctx context.Context) (cl *gortsplib.Client, desc *description.Session, found camera.Found, release func(), err error) {
	cl = c.client()
	if err = cl.Start(); err != nil {
		return nil, nil, found, nil, trouble(err)
	}
	stop := context.AfterFunc(ctx, cl.Close)
	release = func() {
		stop()
		cl.Close()
	}
	desc, res, err := cl.Describe(c.url)
	if err != nil {
		release()
		return nil, nil, found, nil, trouble(err)
	}
	if s := res.Header["Server"]; len(s) > 0 {
		found.Device = printable(s[0])
	}
	return cl, desc, found, release, nil
}

// Look implements camera.Caller.
func (c *caller) Look(ctx context.Context) (camera.Found, error) {
	_, desc, found, release, err := c.connect(ctx)
	if err != nil {
		return found, err
	}
	defer release()
	_, _, found.Codec, _, err = findVideo(desc)
	found.Sound = microphoneOf(desc).coding
	return found, err
}

// Stream implements camera.Caller.
func (c *caller) Stream(ctx context.Context, begin func(camera.Found) error) error {
	cl, desc, found, release, err := c.connect(ctx)
	if err != nil {
		return err
	}
	var mic microphone
	if !c.feed.Second {
		mic = microphoneOf(desc)
	}
	onSound, stopSound := mic.startFeed(c.pull.Source(), c.cfg.Ears)
	defer stopSound()
	defer release()
	medium, videoFormat, codec, paramSets, err := findVideo(desc)
	if err != nil {
		return err
	}
	found.Codec, found.Facts, found.Sound = codec, facts(codec, paramSets), mic.coding
	if _, err := cl.Setup(desc.BaseURL, medium, 0, 0); err != nil { // 0, 0: the library chooses the ports
		return trouble(err)
	}
	if onSound != nil {
		// If the camera refuses the sound track, go on with pictures only.
		if _, err := cl.Setup(desc.BaseURL, mic.medium, 0, 0); err != nil {
			c.pull.Count("sound_refused", 1)
			found.Sound = 0
		} else {
			cl.OnPacketRTP(mic.medium, mic.format, noting(c.feed, onSound))
		}
	}
	if err := begin(found); err != nil {
		return err
	}
	c.feed.Begin(codec, paramSets...)
	cl.OnPacketRTP(medium, videoFormat, c.feed.Packet)
	if _, err := cl.Play(nil); err != nil {
		return trouble(err)
	}
	err = cl.Wait()
	if isTimeout(err) { // it has answered, but sends nothing
		return camera.TroubleOf(video.NothingComes)
	}
	return trouble(err)
}

// trouble describes an error in plain words.
func trouble(err error) error {
	var status liberrors.ErrClientBadStatusCode
	var unknown x509.UnknownAuthorityError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &status) && (status.Code == base.StatusUnauthorized || status.Code == base.StatusForbidden):
		return &camera.Trouble{Fault: transports.FaultRefused, Why: "the camera refuses this user and password",
			WrongPassword: status.Code == base.StatusUnauthorized}
	case errors.As(err, &status) && status.Code == base.StatusNotFound:
		return &camera.Trouble{Fault: transports.FaultRefused, Why: "the camera has nothing at this path"}
	case errors.As(err, &status):
		return &camera.Trouble{Fault: transports.FaultRefused, Why: "the camera refuses", Err: err}
	case errors.As(err, new(liberrors.ErrClientSDPInvalid)):
		return &camera.Trouble{Fault: transports.FaultNoPictures, Why: "what it sends cannot be read", Err: err}
	case errors.As(err, &unknown):
		return &camera.Trouble{Fault: transports.FaultRefused, Why: "the camera's certificate is not the one that is expected"}
	}
	return &camera.Trouble{Fault: transports.FaultNoAnswer, Why: "the camera does not answer", Err: err}
}
