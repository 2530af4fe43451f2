package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// program is the server under test, built once by TestMain.
var program string

// needsProgram marks a test that starts the program. A short run doesn't build it.
func needsProgram(t *testing.T) {
	t.Helper()
	needs.Time(t, "it builds and starts the server")
}

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	flag.Parse()
	if testing.Short() { // no short test starts the server
		return m.Run()
	}
	dir, err := os.MkdirTemp("", "guantong-e2e-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	if program, err = peer.BuildServer(ctx, dir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer shared.end()
	shared.dir = filepath.Join(dir, "shared")
	return m.Run()
}

// bench is a running server with its administrator logged in.
type bench struct {
	*peer.Server
	admin      *peer.API // has every role
	dir        string
	life       context.Context
	sip        map[string]string // addresses of the server's TLS listener ("tls") and of the other exchange ("trunk")
	dmr        dmrAddresses
	lastNumber uint16 // the last local number given out
	mu         sync.Mutex
}

// shared is the server that most tests use.
var shared sharedBench

type sharedBench struct {
	once  sync.Once
	dir   string
	bench *bench
	err   error
	stop  context.CancelFunc
}

// sharedServer returns the shared server.
func sharedServer(t *testing.T) *bench {
	t.Helper()
	needsProgram(t)
	shared.once.Do(func() {
		life, stop := context.WithCancel(context.Background())
		shared.stop = stop
		shared.bench, shared.err = startBench(life, shared.dir, filepath.Join(shared.dir, "data"))
	})
	if shared.err != nil {
		t.Fatal(shared.err)
	}
	b := shared.bench
	t.Cleanup(func() {
		select {
		case <-b.Done():
			t.Errorf("the server has ended: %v\n%s", b.Err(), b.Log().Tail(4000))
		default:
		}
		if s := b.Log().String(); strings.Contains(s, "panic") || strings.Contains(s, "DATA RACE") {
			t.Errorf("the server panicked:\n%s", b.Log().Tail(4000))
		}
	})
	return b
}

func (s *sharedBench) end() {
	if s.bench != nil {
		_ = s.bench.Stop(10 * time.Second) // the tests are over
	}
	if s.stop != nil {
		s.stop()
	}
}

// ownServer starts a server for one test.
func ownServer(t *testing.T) *bench {
	t.Helper()
	needsProgram(t)
	dir := t.TempDir()
	b, err := startBench(t.Context(), dir, filepath.Join(dir, "data"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Kill)
	return b
}

// trunkAddress is the address of the telephone exchange in the configuration.
const trunkAddress = "127.0.77.1"

// startBench prepares and starts a server, and logs its administrator in. The configuration has TLS for
// telephones, a trunk and a class of service.
func startBench(life context.Context, dir, data string) (*bench, error) {
	s, err := peer.NewServer(program, dir, data)
	if err != nil {
		return nil, err
	}
	b := &bench{Server: s, dir: dir, life: life, lastNumber: 2000}
	if err := b.configure(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(life, 60*time.Second)
	defer cancel()
	if err := s.Start(ctx, life); err != nil {
		return nil, err
	}
	b.admin, err = s.FirstLogin(ctx)
	if err != nil {
		s.Kill()
		return nil, err
	}
	return b, nil
}

func (b *bench) configPath() string { return filepath.Join(b.dir, "guantong.yaml") }

// configure adds this package's settings to the configuration.
func (b *bench) configure() error {
	ports, err := peer.FreePorts(4)
	if err != nil {
		return err
	}
	b.dmr = dmrAddresses{master: fmt.Sprintf("127.0.0.1:%d", ports[2]), vocoder: fmt.Sprintf("127.0.0.1:%d", ports[3])}
	raw, err := os.ReadFile(b.configPath())
	if err != nil {
		return err
	}
	b.sip = map[string]string{"tls": fmt.Sprintf("127.0.0.1:%d", ports[0]), "trunk": fmt.Sprintf("%s:%d", trunkAddress, ports[1])}
	text := strings.Replace(string(raw), `tls: ""`, fmt.Sprintf(`tls: %q
  trunks:
    - name: pstn
      hosts: [%q]
      peers: ["127.0.77.0/24"]
      entry: 10901
  classes:
    - name: county
      prefixes: [{digits: "9", trunk: pstn, strip: 1}]
      minutes: 60
      calls: 4`, b.sip["tls"], b.sip["trunk"]), 1)
	radio, err := b.dmr.configuration(b.dir)
	if err != nil {
		return err
	}
	return os.WriteFile(b.configPath(), []byte(text+radio), 0o600)
}

// restart kills the server and starts it again with another configuration.
func (b *bench) restart(t *testing.T, change func(config string) string) {
	t.Helper()
	b.Kill()
	raw, err := os.ReadFile(b.configPath())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(b.configPath(), []byte(change(string(raw))), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := b.Start(ctx, b.life); err != nil {
		t.Fatal(err)
	}
	if b.admin, _, err = b.API().Login(t.Context(), b.User, b.Pass); err != nil {
		t.Fatal(err)
	}
}

// configured returns a value from the server's configuration.
func (b *bench) configured(t *testing.T, section, key string) string {
	t.Helper()
	raw, err := os.ReadFile(b.configPath())
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(raw), "\n"+section+":\n")
	_, rest, _ = strings.Cut(rest, "  "+key+": ")
	v, _, _ := strings.Cut(rest, "\n")
	return strings.Trim(v, `"`)
}

// number returns a local number that no other test uses.
func (b *bench) number() fusion.Number {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastNumber++
	return fusion.NewNumber(1, b.lastNumber)
}

// person is a unit with a user.
type person struct {
	name, password string
	unit           fusion.Number
}

const freshPassword = "kai-hu-zhan-tai-77"

// person creates a user with roles, whose first password has been changed already.
func (b *bench) person(t *testing.T, roles ...fusion.Role) person {
	t.Helper()
	n := b.number()
	p := person{name: fmt.Sprintf("u%d", n), password: freshPassword + "-" + n.String(), unit: n}
	first := "ye-yu-chuan-deng-" + n.String()
	b.mustCall(t, http.MethodPut, "/units/"+n.String(), state.Unit{Number: n, Name: p.name, Kind: state.PersonUnit}, nil)
	b.mustCall(t, http.MethodPut, "/users/"+p.name, map[string]any{"user": map[string]any{"name": p.name, "unit": n, "roles": roles, "revision": 0}, "password": first}, nil)
	s, _, err := b.API().Login(t.Context(), p.name, first)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Call(t.Context(), http.MethodPost, "/me/password", map[string]string{"old": first, "new": p.password}, nil); err != nil {
		t.Fatal(err)
	}
	return p
}

// login logs a person in.
func (b *bench) login(t *testing.T, p person) *peer.API {
	t.Helper()
	s, _, err := b.API().Login(t.Context(), p.name, p.password)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// mustCall makes a request as the administrator.
func (b *bench) mustCall(t *testing.T, method, path string, body, out any) {
	t.Helper()
	if err := b.admin.Call(t.Context(), method, path, body, out); err != nil {
		t.Fatal(err)
	}
}

// group creates a talk group. An open one accepts every unit, and a closed one its members.
func (b *bench) group(t *testing.T, open bool, members ...state.Member) fusion.Number {
	t.Helper()
	n := b.number()
	b.mustCall(t, http.MethodPut, "/groups/"+n.String(), state.Group{Number: n, Name: "组" + n.String(), Kind: state.TalkGroup, Priority: 3, Precedence: fusion.Routine, Open: open}, nil)
	for _, m := range members {
		m.Group = n
		b.mustCall(t, http.MethodPut, "/groups/"+n.String()+"/members/"+m.Unit.String(), m, nil)
	}
	return n
}

// sdk logs a person in with the Go client, which only trusts the site's CA.
func (b *bench) sdk(t *testing.T, p person) *sdk.Client {
	t.Helper()
	c := sdk.New("https://"+b.HTTP, sdk.Options{TLS: b.clientTLS(t), Dial: peer.DialPatiently})
	if _, err := c.Login(t.Context(), p.name, p.password, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

func (b *bench) clientTLS(t *testing.T) *tls.Config {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(b.Data(), "keys", "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(raw) {
		t.Fatal("the site's CA file isn't valid PEM")
	}
	return &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS13}
}

// apiFrom returns an API client with an address of its own, so that a test's misuse doesn't affect others.
func (b *bench) apiFrom(lastOctet byte) *peer.API {
	return b.API().From(netip.AddrFrom4([4]byte{127, 0, 9, lastOctet}))
}

// metric returns the sum of all metrics whose name and labels start with prefix. A vector has none before it
// first counts.
func (b *bench) metric(t *testing.T, prefix string) float64 {
	t.Helper()
	raw, err := b.admin.Raw(t.Context(), http.MethodGet, "/metrics", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for line := range strings.Lines(string(raw)) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), " ")
		if !ok || !strings.HasPrefix(name, prefix) || strings.HasPrefix(line, "#") {
			continue
		}
		v, err := strconv.ParseFloat(value, 64)
		if err != nil {
			t.Fatalf("metric %q: %v", line, err)
		}
		sum += v
	}
	return sum
}

// awaitMetricAbove waits until a metric exceeds a value. The server may count a moment after it answers.
func (b *bench) awaitMetricAbove(t *testing.T, prefix string, value float64) {
	t.Helper()
	eventually(t, "metric "+prefix+" grows", func() bool { return b.metric(t, prefix) > value })
}

// eventually waits until a condition is true.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	deadline := time.NewTimer(15 * time.Second)
	defer deadline.Stop()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-tick.C:
		case <-deadline.C:
			t.Fatalf("timed out waiting until %s", what)
		case <-t.Context().Done():
			t.Fatal(what, t.Context().Err())
		}
	}
}

// wantRefusal checks that an error is a refusal with a status and a reason ("" for any), and a fault.
func wantRefusal(t *testing.T, what string, err error, status int, reason string) {
	t.Helper()
	var r *peer.Refusal
	if !errors.As(err, &r) {
		t.Errorf("%s: %v, want a refusal with %d %s", what, err, status, reason)
		return
	}
	if r.Status != status || reason != "" && r.Reason != reason || r.Fault == "" || r.Reason == "" {
		t.Errorf("%s: %v, want %d %s", what, r, status, reason)
	}
}
