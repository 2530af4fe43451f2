package outside

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/smx509"

	"github.com/guantong-net/guantong/transports/warnings/broadcast"
)

// The resource IDs of the server and of the platform.
const (
	SenderID   broadcast.Resource = "43311240000000103010101"
	PlatformID broadcast.Resource = "43311240000000101010101"
)

// Platform is an emergency broadcast platform. It verifies each packet, and keeps the messages that play or
// cancel. Close ends it.
type Platform struct {
	*httptest.Server
	log[*broadcast.Packet]
	KeyFile, PlatformKeyFile string // for the server's configuration

	Heartbeats atomic.Int64
	Refuse     atomic.Bool  // messages are answered with a refusal
	Lose       atomic.Int64 // the answers to this many further messages are lost, although the messages are accepted

	key    *sm2.PrivateKey
	sender *ecdsa.PublicKey
	number atomic.Uint64
}

// NewPlatform starts a platform, and writes the keys that a server needs into a directory.
func NewPlatform(dir string) (*Platform, error) {
	platformKey, err := sm2.GenerateKey(rand.Reader)
	senderKey, err2 := sm2.GenerateKey(rand.Reader)
	if err := errors.Join(err, err2); err != nil {
		return nil, err
	}
	p := &Platform{
		KeyFile: filepath.Join(dir, "sender.key"), PlatformKeyFile: filepath.Join(dir, "platform.pub"),
		key: platformKey, sender: &senderKey.PublicKey,
	}
	private, err := smx509.MarshalPKCS8PrivateKey(senderKey)
	public, err2 := smx509.MarshalPKIXPublicKey(&platformKey.PublicKey)
	if err := errors.Join(err, err2, os.WriteFile(p.KeyFile, private, 0o600), os.WriteFile(p.PlatformKeyFile, public, 0o600)); err != nil {
		return nil, err
	}
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	return p, nil
}

// Settings returns an entry of warnings_out.broadcast.
func (p *Platform) Settings(name string) string {
	return fmt.Sprintf("{name: %q, url: %q, from: %q, to: %q, key_file: %q, cert_sn: \"01\", platform_key_file: %q}",
		name, p.URL, SenderID, PlatformID, p.KeyFile, p.PlatformKeyFile)
}

func (p *Platform) envelope() broadcast.Envelope {
	signer := broadcast.Signer{Key: p.key, Certificate: "02", Random: rand.Reader}
	return broadcast.Envelope{From: PlatformID, To: SenderID, Number: p.number.Add(1), Now: time.Now(), Signer: signer}
}

func (p *Platform) serve(w http.ResponseWriter, r *http.Request) {
	var data []byte
	file, _, err := r.FormFile("file")
	if err == nil {
		data, err = io.ReadAll(file)
	}
	n, parseErr := broadcast.ReadNotice(data)
	if err := errors.Join(err, parseErr); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	code := p.handlePacket(n, data)
	answer, err := broadcast.WriteAnswer(p.envelope(), n.ID, code, "")
	if err != nil || (n.Type != broadcast.TypeHeartbeat && p.takeLoss()) {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	_, _ = w.Write(answer.Data) // the sender notices if that fails
}

// takeLoss counts Lose down, and reports whether this answer is to be lost.
func (p *Platform) takeLoss() bool { return p.Lose.Load() > 0 && p.Lose.Add(-1) >= 0 }

func (p *Platform) handlePacket(n broadcast.Notice, data []byte) (code int) {
	message, err := broadcast.Read(data)
	switch {
	case n.Type == broadcast.TypeHeartbeat:
		p.Heartbeats.Add(1)
	case n.Verify(p.sender) != nil:
		return broadcast.CodeBadSignature
	case err != nil:
		return broadcast.CodeIncomplete
	case p.Refuse.Load():
		return broadcast.CodeOther
	default:
		p.add(message)
	}
	return broadcast.CodeDone
}

// Report sends a result to a server, and returns the code of its answer.
func (p *Platform) Report(ctx context.Context, to Callback, r broadcast.Result) (code int, err error) {
	packet, err := broadcast.WriteResult(p.envelope(), r)
	if err != nil {
		return 0, err
	}
	return p.post(ctx, to, packet)
}

// RefuseLater tells a server that a packet which was taken at first has a wrong signature.
func (p *Platform) RefuseLater(ctx context.Context, to Callback, packet string) (code int, err error) {
	verdict, err := broadcast.WriteVerdict(p.envelope(), packet, broadcast.CodeBadSignature, "证书已过期")
	if err != nil {
		return 0, err
	}
	return p.post(ctx, to, verdict)
}

func (p *Platform) post(ctx context.Context, to Callback, packet broadcast.Written) (code int, err error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("file", packet.Name) // writing to a buffer doesn't fail
	_, _ = file.Write(packet.Data)
	_ = form.Close()
	answer, err := to.Post(ctx, form.FormDataContentType(), body.Bytes())
	if err != nil {
		return 0, err
	}
	n, err := broadcast.ReadNotice(answer)
	if err != nil {
		return 0, err
	}
	return n.Code, n.Verify(p.sender)
}
