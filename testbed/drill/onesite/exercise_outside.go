package onesite

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// exit is one kind of traffic through a gateway, such as "sms texts". Its name begins with the gateway's.
type exit struct {
	name  string
	count func() int // how much has arrived behind it so far
}

// outsideWorld is a system of each kind that a server can reach, besides the radios.
type outsideWorld struct {
	exits    []exit
	dir      string
	exchange *exchange
	modem    *peer.ATModem
	sms      *outside.SMSGateway
	push     *httptest.Server
	gbListen string
	city     *gbcamera.Platform // the higher GB/T 28181 platform
	body     *gbcamera.Device   // a body camera
}

func (w *outsideWorld) add(name string, count func() int) {
	w.exits = append(w.exits, exit{name, count})
}

func (w *outsideWorld) counts() map[string]int {
	out := make(map[string]int)
	for _, e := range w.exits {
		out[e.name] = e.count()
	}
	return out
}

// open starts the systems, and returns the server's configuration for them.
func (w *outsideWorld) open(ctx context.Context, d *harness.Drill) (c peer.ServerConfig, err error) {
	w.dir = filepath.Join(d.Dir, "outside")
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return c, err
	}
	for _, open := range []func(*harness.Drill, *peer.ServerConfig) error{w.openTrunk, w.openSatellites, w.openWarnings,
		w.openPush, w.openCameras} {
		if err := errors.Join(ctx.Err(), open(d, &c)); err != nil {
			return c, err
		}
	}
	return c, nil
}

func (w *outsideWorld) openTrunk(d *harness.Drill, c *peer.ServerConfig) (err error) {
	if w.exchange, err = newExchange(); err != nil {
		return err
	}
	d.CloseAtEnd(w.exchange)
	// Calls to the emergency number 119 must go out even in an exercise, so they aren't counted.
	w.add("pstn calls", func() int { return w.exchange.calls("") - w.exchange.calls("119") })
	c.Telephone = fmt.Sprintf("  trunks: [{name: pstn, hosts: [%q]}]\n", w.exchange.LocalAddr())
	return nil
}

func (w *outsideWorld) openSatellites(d *harness.Drill, c *peer.ServerConfig) error {
	sky := peer.NewBeidouSky(peer.BeidouSkyConfig{Seed: d.Seed}) // the simulated Beidou system
	card, err1 := sky.Terminal(peer.BeidouCard{Number: harness.CountyCard, Generation: 3, Period: time.Second, Level: 5,
		Bits: 14000}).ServePTY(d.Life)
	w.modem = peer.NewATModem(peer.ATQuirks{})
	port, err2 := w.modem.ServePTY(d.Life)
	var dialled atomic.Int64
	go func() {
		for {
			select {
			case call := <-w.modem.Dialled():
				if call.Number != "119" {
					dialled.Add(1)
				}
				call.HangUp()
			case <-d.Life.Done():
				return
			}
		}
	}()
	w.add("beidou texts", func() int { return len(sky.Log()) })
	w.add("sat texts", func() int { return len(w.modem.Sent()) })
	w.add("sat calls", func() int { return int(dialled.Load()) })
	c.More += fmt.Sprintf(`beidou: [{name: beidou, port: %q, handsets: [{number: "0242407", unit: %d}]}]
satphones: [{name: sat, port: %q, record: [sleep, "3600"], play: [dd, of=/dev/null], handsets: [{number: "17401234567", unit: %d}]}]
`, card, harness.Local(812), port, harness.Local(813))
	return errors.Join(err1, err2)
}

func (w *outsideWorld) openWarnings(d *harness.Drill, c *peer.ServerConfig) error {
	token, err1 := outside.TokenFile(w.dir)
	platform, err2 := outside.NewPlatform(w.dir)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	hook, posted := outside.NewReceiver(), outside.NewReceiver()
	w.sms = outside.NewSMSGateway(nil)
	d.AtEnd(platform.Close, hook.Close, posted.Close, w.sms.Close)
	w.add("sms texts", func() int { return len(w.sms.Got()) })
	w.add("broadcast packets", func() int { return len(platform.Got()) })
	w.add("webhook requests", func() int { return len(hook.Got()) })
	w.add("cap files", func() int { return len(posted.Got()) })
	c.More += fmt.Sprintf(`warnings_out:
  sms_gateways: [%s]
  broadcast: [%s]
  webhooks: [{name: webhook, url: %q, secret_file: %q}]
  cap: [{name: cap, url: %q}]
  cap_feeds: [{name: feed, token_file: %[4]q}]
`, w.sms.Settings("sms", token), platform.Settings("broadcast"), hook.URL, token, posted.URL)
	return nil
}

func (w *outsideWorld) openPush(d *harness.Drill, c *peer.ServerConfig) error {
	var pushed atomic.Int64
	w.push = httptest.NewTLSServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		pushed.Add(1)
		rw.WriteHeader(http.StatusCreated)
	}))
	d.AtEnd(w.push.Close)
	w.add("push messages", func() int { return int(pushed.Load()) })
	trusted := filepath.Join(w.dir, "push.pem")
	c.Within = []string{"env", "SSL_CERT_FILE=" + trusted} // the server runs under this command
	c.More += fmt.Sprintf("push: {hosts: [%q], contact: \"mailto:duty@county.example\"}\n", w.push.Listener.Addr())
	return os.WriteFile(trusted, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: w.push.Certificate().Raw}), 0o600)
}

func (w *outsideWorld) openCameras(d *harness.Drill, c *peer.ServerConfig) error {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return err
	}
	if w.city, err = gbcamera.StartPlatform(gbcamera.PlatformConfig{ID: gbCity, User: gbAtCity, Password: gbSecret}); err != nil {
		return err
	}
	d.AtEnd(w.city.Close)
	w.add("gb28181 alarms", func() int { return len(w.city.Notes("Alarm")) })
	secret := filepath.Join(w.dir, "gb.secret")
	w.gbListen = fmt.Sprintf("127.0.0.1:%d", ports[0])
	c.More += fmt.Sprintf(`cameras:
  gb28181:
    listen: %q
    id: %q
    secret_file: %q
    media_low: 33000
    media_high: 33999
    devices: [{id: %q, name: 执法记录仪, unit: %d, talks: [%d]}]
    upwards: [{name: 市局平台, address: %q, id: %q, user: %q, password_file: %[3]q, alive: 1s, cameras: [{source: 执法记录仪, id: %[10]q}]}]
`, w.gbListen, gbOurs, secret, gbBody, harness.Local(871), harness.Local(1), w.city.Addr(), gbCity, gbAtCity, gbOffered)
	return os.WriteFile(secret, []byte(gbSecret), 0o600)
}

// connect adds the people behind the gateways, and connects the systems that need a running server.
func (w *outsideWorld) connect(ctx context.Context, d *harness.Drill, s *peer.Server, admin *peer.API) error {
	var errs []error
	for n, name := range map[uint16]string{811: "乡长", 812: "北斗手持机", 813: "天通手持机", 870: "电台", 871: "执法队员"} {
		errs = append(errs, federation.PutUnit(ctx, admin,
			state.Unit{Number: harness.Local(n), Name: name, Kind: state.PersonUnit}))
	}
	errs = append(errs, harness.PutContact(ctx, admin,
		state.Contact{Unit: harness.Local(811), Duty: "乡镇长", Mobiles: []string{"13800000001"}}))
	feed := s.API().With(outside.Token)
	w.add("feed entries", func() int {
		raw, _ := feed.Raw(ctx, http.MethodGet, "/gateways/feed", nil, nil) // a failing feed fails the round without an exercise
		return strings.Count(string(raw), "<entry")
	})
	return errors.Join(append(errs, w.subscribe(ctx, s, admin), w.register(ctx, d))...)
}

// subscribe enrols a smartphone that gets push messages. Its page is never open.
func (w *outsideWorld) subscribe(ctx context.Context, s *peer.Server, admin *peer.API) error {
	var invitation wire.PhoneInvitation
	var phone wire.PhoneReply
	var session wire.LoginReply
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	text := base64.RawURLEncoding.EncodeToString
	return errors.Join(
		admin.Call(ctx, http.MethodPost, "/phones/invitations",
			wire.PhoneInvitationRequest{Groups: []fusion.Number{harness.Local(1)}}, &invitation),
		s.API().Call(ctx, http.MethodPost, "/phones", wire.PhoneRequest{Code: invitation.Code, Name: "网格员"}, &phone),
		s.API().Call(ctx, http.MethodPost, "/phones/session", wire.PhoneLogin{ID: phone.ID, Secret: phone.Secret}, &session),
		s.API().With(session.Token).Call(ctx, http.MethodPut, "/phones/push",
			wire.PushSubscription{Endpoint: w.push.URL + "/phone", Keys: wire.PushKeys{P256dh: text(key.PublicKey().Bytes()), Auth: text(make([]byte, 16))}}, nil))
}

// register connects a body camera that hears the command post's group, and has the higher platform ask for alarms.
func (w *outsideWorld) register(ctx context.Context, d *harness.Drill) error {
	decoder, err := codec.NewDecoder(codec.PCMA)
	if err != nil {
		return err
	}
	speaker := &harness.Ear{}
	w.addEar("gb28181", speaker)
	w.body, err = gbcamera.Start(gbcamera.Config{ID: gbBody, Name: "执法记录仪", Server: w.gbListen, Platform: gbOurs, Password: gbSecret, Heard: func(pcma []byte) {
		if pcm, err := decoder.Decode(nil, pcma); err == nil {
			speaker.Take(pcm, codec.PCMRate)
		}
	}})
	if err != nil {
		return err
	}
	d.AtEnd(w.body.Close)
	if err := w.body.Register(ctx, time.Hour); err != nil {
		return err
	}
	go func() {
		// Send keep-alives until the drill ends.
		for harness.Pause(d.Life, 30*time.Second) == nil && w.body.Alive(d.Life) == nil {
		}
	}()
	if _, ok := harness.Await(ctx, func() bool { return w.body.Talks() && w.city.Alive() > 0 }); !ok {
		return errors.New("the body camera or the higher platform doesn't connect")
	}
	_, err = w.city.Follow(ctx, nil, "Alarm", "Alarm", "", 3600) // subscribes for an hour
	return err
}

// addEar counts the chief's beeps behind a gateway.
func (w *outsideWorld) addEar(gateway string, e *harness.Ear) {
	w.add(gateway+" speech", func() int {
		const chiefsPitch = 0
		n, _ := e.Count(chiefsPitch, time.Time{})
		return n
	})
}

// addRadios adds the exits of the four radio systems, which are the last four parties of b.All.
func (w *outsideWorld) addRadios(b *harness.RadioDrill) {
	for i, name := range []string{"yantan", "county", "modem", "analogue"} {
		w.addEar(name, b.All[len(b.All)-4+i].Ear)
		if radios := b.Trunked[name]; radios != nil {
			w.add(name+" texts", func() int { return len(radios.Texts()) })
		}
	}
}

// texts lists the texts that have reached mobile telephones, satellite phones and radios.
func (w *outsideWorld) texts(b *harness.RadioDrill) (list []string) {
	for _, t := range w.sms.Got() {
		list = append(list, t.Text)
	}
	for _, t := range w.modem.Sent() {
		list = append(list, t.Text)
	}
	for _, radios := range b.Trunked {
		for _, t := range radios.Texts() {
			list = append(list, t.Body)
		}
	}
	return list
}
