package server

import (
	"bufio"
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/warnings/carrier/pdu"
)

// Each gateway here has only the keys that it can't do without. The others are in help_calls_test.go,
// warning_defaults_test.go and link_defaults_test.go.

func startWith(t *testing.T, settings string, values ...any) *gatewayScene {
	o := &gatewayScene{realSite: newRealSite(t)}
	o.node = o.StartFirstNodeWith(fmt.Sprintf(settings, values...) + "\n")
	o.admin = o.node.Session.Load()
	o.Until(time.Minute, "the cluster version", func() bool { return o.Status(o.node).Record.Version == state.ClusterVersion })
	return o
}

func (o *gatewayScene) addPersonWithUser() fusion.Number {
	callAPI[state.Unit](o.T, o.node, http.MethodPut, "/units/10811", state.Unit{Name: "巡查员", Kind: state.PersonUnit})
	callAPI[wire.UserPut](o.T, o.node, http.MethodPut, "/users/team", wire.UserPut{Password: "shan-ding-shao-suo-26",
		User: state.User{Name: "team", Unit: 10811, Roles: []fusion.Role{"unit"}}})
	return 10811
}

func TestMumbleWithItsSmallestConfigurationHearsCallsForHelpAndNoStranger(t *testing.T) {
	t.Parallel()
	o := startWith(t, `mumble: {listen: "127.0.0.1:0"}`)
	link := callAPI[wire.MumbleLink](t, o.node, http.MethodPost, "/mumble/devices",
		wire.MumbleRequest{Unit: o.addPersonWithUser()})
	write := func(text string) {
		app, err := mumbleapp.Connect(t.Context(), mumbleapp.Config{Link: link})
		o.check(err)
		defer app.Close()
		o.check(app.Write(0, text))
		o.awaitAlarm(text)
	}
	write("SOS 桥头")
	write("老人被困")
	o.check(o.admin.Call(t.Context(), http.MethodDelete, "/mumble/devices/"+link.ID.String(), nil, nil))
	write("救命 水进屋了")
	o.awaitAlarm("【Mumble 巡查员 未鉴权】救命 水进屋了")
	for _, link.Secret = range []string{"", "a guess"} {
		if _, err := mumbleapp.Connect(t.Context(), mumbleapp.Config{Link: link}); err == nil {
			t.Errorf("the password %q lets an app in", link.Secret)
		}
	}
}

func TestTAKWithItsSmallestConfigurationHearsCallsForHelpAndNoStranger(t *testing.T) {
	t.Parallel()
	o := startWith(t, `tak: {listen: "127.0.0.1:0"}`)
	p := callAPI[wire.TAKPackage](t, o.node, http.MethodPost, "/tak/devices",
		wire.TAKRequest{Name: "ATAK", Unit: o.addPersonWithUser()})
	address := callAPI[wire.TAKDevices](t, o.node, http.MethodGet, "/tak/devices", nil).Address
	press := func(config *tls.Config, words string) *tls.Conn {
		conn, err := tls.Dial("tcp", address, config)
		if err != nil {
			return nil
		}
		t.Cleanup(func() { _ = conn.Close() })
		now := time.Now().UTC()
		_, _ = fmt.Fprintf(conn, `<event uid="a-9-1-1" type="b-a-o-tbl" time=%q stale=%q><point lat="28.45" lon="119.48"/>`+
			`<detail><emergency type="911 Alert"/><remarks>%s</remarks></detail></event>`,
			now.Format(time.RFC3339), now.Add(time.Minute).Format(time.RFC3339), words) // a stranger's write may fail
		return conn
	}
	config := takCredentials(t, p)
	if conn := press(&tls.Config{RootCAs: config.RootCAs}, "陌生人"); conn != nil {
		o.check(conn.SetDeadline(time.Now().Add(time.Minute)))
		if got, _ := io.ReadAll(conn); len(got) > 0 {
			t.Errorf("a stranger gets %s", got)
		}
	}
	press(config, "桥头")
	o.awaitAlarm("桥头")
	o.check(o.admin.Call(t.Context(), http.MethodDelete, "/tak/devices/"+p.ID.String(), nil, nil))
	press(config, "屋顶")
	o.awaitAlarm("未鉴权】紧急求救 TAK 911 Alert 屋顶")
	if all, err := o.admin.Raw(t.Context(), http.MethodGet, "/api/v1/alerts", nil, nil); bytes.Contains(all, []byte("陌生人")) {
		t.Errorf("a stranger has raised an alert: %s, %v", all, err)
	}
}

// serveCMPP plays an operator who reports each SMS as delivered, and whose mobile answers it with a text.
func serveCMPP(t *testing.T, version3 bool, reply string) (address string) {
	const connect, submit, deliver, response = 1, 4, 5, 1 << 31
	l, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	status, terminal, reserve := make([]byte, 1), 21, make([]byte, 8)
	if version3 {
		status, terminal, reserve = make([]byte, 4), 33, make([]byte, 20)
	}
	delivery := func(isReport byte, content []byte) pdu.Packet {
		const ucs2 = 8
		from := append([]byte("13900001111"), make([]byte, terminal-11)...)
		return pdu.Packet{Command: deliver, Sequence: 1 + uint32(isReport), Body: slices.Concat(make([]byte, 8+21+10+2),
			[]byte{ucs2}, from, []byte{isReport, byte(len(content))}, content, reserve)}
	}
	go func() {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		write := func(p pdu.Packet) { _, _ = conn.Write(pdu.CMPP{}.Encode(p)) } // the next read fails too
		for p, err := (pdu.CMPP{}).Read(conn); err == nil; p, err = (pdu.CMPP{}).Read(conn) {
			answer := pdu.Packet{Command: p.Command | response, Sequence: p.Sequence}
			switch id := []byte{7, 0, 0, 0, 0, 0, 0, byte(p.Sequence)}; {
			case p.IsResponse():
			case p.Command == connect:
				answer.Body = slices.Concat(status, make([]byte, 16+1))
				write(answer)
			case p.Command == submit:
				answer.Body = slices.Concat(id, status)
				write(answer)
				write(delivery(1, slices.Concat(id, []byte("DELIVRD"), make([]byte, 10+10+terminal+4))))
				write(delivery(0, pdu.Split("", reply, "", 0)[0].Data))
			default:
				write(answer)
			}
		}
	}()
	return l.Addr().String()
}

func TestCMPPWithItsSmallestConfigurationSendsAndHearsReportsAndReplies(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"cmpp2", "cmpp3"} {
		t.Run(protocol, func(t *testing.T) {
			o := startWith(t, `warnings_out: {carriers: [{name: line, protocol: %s, address: %q, account: "901234", `+
				`password_file: %q, from: "10657"}]}`, protocol, serveCMPP(t, protocol == "cmpp3", "老人被困"),
				writeConfig(t, "s3cret"))
			callAPI[state.Contact](t, o.node, http.MethodPut, "/contacts/"+o.addPersonWithUser().String(),
				state.Contact{Duty: "护林员", Mobiles: []string{"13900001111"}})
			o.awaitGateway("line", true)
			n := callAPI[struct{ ID fusion.ID }](t, o.node, http.MethodPost, "/warnings",
				map[string]string{"hazard": "11B01", "colour": "red"})
			o.awaitAlarm("老人被困")
			o.awaitAPIText("/notices/"+n.ID.String(), `"delivered":1`)
		})
	}
}

func TestAdaptersWithTheirSmallestConfigurationHearCallsForHelpOfAnyHandset(t *testing.T) {
	t.Parallel()
	needs.Python(t, "json")
	examples, err := filepath.Abs("../../transports/adapter/examples")
	noError(t, err)
	ports, err := peer.FreePorts(1)
	noError(t, err)
	radio, err := net.Dial("udp", fmt.Sprint("127.0.0.1:", ports[0]))
	noError(t, err)
	defer func() { _ = radio.Close() }()
	spool := t.TempDir()
	for name, line := range map[string]string{
		"key.json":  `{"type": "sos", "number": "242407", "text": "桥头"}`,
		"text.json": `{"type": "text", "number": "242408", "text": "有人落水"}`,
	} {
		noError(t, os.WriteFile(filepath.Join(spool, name), []byte(line), 0o600))
	}
	o := startWith(t, `adapters:
  - {name: lora, role: handsets, command: [python3, %[1]s/handsets.py, %q, %q]}
  - {name: pdt, role: radio, command: [python3, %[1]s/radio.py, "%[4]d", "%[5]d"], groups: [0001]}`,
		examples, spool, t.TempDir(), ports[0], radio.LocalAddr().(*net.UDPAddr).Port)
	o.awaitAlarm("桥头")
	o.awaitAlarm("242408 未鉴权】有人落水")
	o.awaitGateway("pdt", true)
	_, err = io.WriteString(radio, "R4602002")
	o.check(err)
	o.awaitAlarm("电台 4602002 发出紧急告警（号码未鉴权）")
}

// talkingRadio is a sound card at a radio that receives a tone of one second, and then a second of silence.
const talkingRadio = `
import math, struct, sys, time
tone = b"".join(struct.pack("<h", int(8000 * math.sin(i * math.pi / 8))) for i in range(320))
while True:
    for frame in [tone] * 50 + [bytes(640)] * 50:
        sys.stdout.buffer.write(frame)
        sys.stdout.flush()
        time.sleep(0.02)
`

func TestAnAnalogueRadioWithItsSmallestConfigurationIsHeardInItsGroup(t *testing.T) {
	t.Parallel()
	needs.Python(t, "math")
	o := startWith(t, `analogue: [{name: 防汛台, groups: [0001], record: [python3, -c, %q]}]`, talkingRadio)
	o.awaitAPIText("/bursts", "防汛台")
}

func TestAVoiceServiceWithItsSmallestConfigurationReadsWarningsOut(t *testing.T) {
	t.Parallel()
	file, sound := filepath.Join(t.TempDir(), "a.wav"), speech.Sound{Rate: 16000, Samples: make([]float64, 1600)}
	sound.Samples[800] = 0.5
	noError(t, speech.SaveWAV(file, sound))
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, file) }))
	defer service.Close()
	o := startWith(t, "warnings_out: {voice: {url: %q}}", service.URL)
	p := callAPI[notify.SpeechPreview](t, o.node, http.MethodPost, "/speech/preview", notify.SpeechDraft{Title: "立即转移"})
	if p.Fallback || len(p.Sound) < 2*len(sound.Samples) {
		t.Errorf("fallback %v, %d octets", p.Fallback, len(p.Sound))
	}
}

func TestAnRTSPServerWithItsSmallestConfigurationAsksForAPassword(t *testing.T) {
	t.Parallel()
	ports, err := peer.FreePorts(1)
	noError(t, err)
	address := fmt.Sprint("127.0.0.1:", ports[0])
	startWith(t, "cameras: {rtsp: {listen: %q}}", address)
	conn, err := net.Dial("tcp", address)
	noError(t, err)
	defer func() { _ = conn.Close() }()
	noError(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err = fmt.Fprintf(conn, "DESCRIBE rtsp://%s/%s RTSP/1.0\r\nCSeq: 1\r\n\r\n", address, fusion.ID{1})
	noError(t, err)
	if status, err := bufio.NewReader(conn).ReadString('\n'); !strings.HasPrefix(status, "RTSP/1.0 401") {
		t.Errorf("%q, %v", status, err)
	}
}

// This test isn't parallel, since the server learns from the environment whom to trust.
func TestWebPushWithItsSmallestConfigurationWakesAClosedPageAndShowsTheServiceNothing(t *testing.T) {
	pushed := make(chan string, 16)
	service := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a cut one fails the test
		pushed <- r.Header.Get("Authorization") + " " + r.Header.Get("Content-Encoding") + " " + string(body)
		w.WriteHeader(http.StatusCreated)
	}))
	unlisted := httptest.NewTLSServer(http.NotFoundHandler())
	defer service.Close()
	defer unlisted.Close()
	trusted := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: service.Certificate().Raw})
	t.Setenv("SSL_CERT_FILE", writeConfig(t, string(trusted)))
	o := startWith(t, `push: {hosts: [%q], contact: "mailto:duty@county.example"}`, service.Listener.Addr())

	code := callAPI[wire.PhoneInvitation](t, o.node, http.MethodPost, "/phones/invitations",
		wire.PhoneInvitationRequest{Groups: []fusion.Number{10001}}).Code
	phone := callAPI[wire.PhoneReply](t, o.node, http.MethodPost, "/phones", wire.PhoneRequest{Code: code, Name: "网格员"})
	login := callAPI[wire.LoginReply](t, o.node, http.MethodPost, "/phones/session",
		wire.PhoneLogin{ID: phone.ID, Secret: phone.Secret})
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	noError(t, err)
	subscribe := func(at *httptest.Server) error {
		text := base64.RawURLEncoding.EncodeToString
		keys := wire.PushKeys{P256dh: text(key.PublicKey().Bytes()), Auth: text(make([]byte, 16))}
		return o.admin.With(login.Token).Call(t.Context(), http.MethodPut, "/phones/push",
			wire.PushSubscription{Endpoint: at.URL + "/phone", Keys: keys}, nil)
	}
	if err := subscribe(unlisted); err == nil || !strings.Contains(err.Error(), "push_host") {
		t.Errorf("a service that isn't listed: %v", err)
	}
	noError(t, subscribe(service))

	o.Until(time.Minute, "a push message", func() bool { // what is older than the server's first round isn't pushed
		callAPI[state.Message](t, o.node, http.MethodPost, "/messages",
			wire.MessageRequest{To: []fusion.Number{10001}, Text: "立即上山", Precedence: fusion.Flash})
		select {
		case got := <-pushed:
			if !strings.HasPrefix(got, "vapid ") || !strings.Contains(got, "aes128gcm") || strings.Contains(got, "立即上山") {
				t.Errorf("the service got %q", got)
			}
			return true
		case <-time.After(5 * time.Second):
			return false
		}
	})
}

func TestAnSMSGatewayThatHearsNoRepliesIsAProblem(t *testing.T) {
	t.Parallel()
	operator := httptest.NewServer(http.NotFoundHandler())
	defer operator.Close()
	o := startWith(t, `warnings_out:
  sms_gateways:
    - {name: mas, kind: mas, url: %q, key_id: k, secret_file: %q, sign: a, sender: b}`,
		operator.URL, writeConfig(t, "a secret of some length"))
	o.awaitAPIText("/problems", "取不到回复和回执")
}
