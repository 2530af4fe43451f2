package peer

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Server is a guantong process with its own data folder, on loopback by default. It can be killed and started
// again with the same data.
type Server struct {
	*Process
	HTTP    string            // address of the API and the console
	SIP     string            // address of the registrar, UDP and TCP
	Profile string            // loopback address of /debug/pprof
	Trust   *x509.Certificate // its certificate
	User    string            // the first administrator
	Pass    string
	Phones  []Account // extensions that the first start created
	StartMS float64   // ms from exec to the first 200 of /readyz

	cfg          ServerConfig
	launched     time.Time
	mediaAddr    string
	rtpLow       int // first port of its RTP range
	previousLogs []*Log
	reserve      string // see SetReserve
}

// ServerConfig configures a Server.
type ServerConfig struct {
	Binary string
	Dir    string   // for its configuration
	Data   string   // may be on another disk
	Host   string   // its address; default 127.0.0.1
	Within []string // command that runs the server in its own environment, such as a network namespace
	Names  []string // additional names of its console, beside the address
	More   string   // additional lines of its configuration

	Telephone   string // additional lines of its section telephone, indented
	SecureSIP   string // address for SIP over TLS; empty: none
	RequestRate int    // console.request_rate; 0: its default
	Earlier     bool   // Binary is an earlier release, which would refuse newer configuration keys
}

// Account is a telephone's account as the first start prints it, or a user's.
type Account struct{ User, Password string }

// BuildServer is Build for the server.
func BuildServer(ctx context.Context, dir string) (string, error) { return Build(ctx, dir, "guantong") }

// Build builds one of this module's commands into dir and returns its path. If the folder $GUANTONG_PROGRAMS has the
// command, Build returns that instead: the Makefile links it once for the tests of all packages.
func Build(ctx context.Context, dir, command string) (string, error) {
	if shared := os.Getenv("GUANTONG_PROGRAMS"); shared != "" {
		if path, err := exec.LookPath(filepath.Join(shared, command)); err == nil {
			return path, nil
		}
	}
	const commands = "github.com/guantong-net/guantong/cmd/"
	out := filepath.Join(dir, command)
	cmd := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-o", out, commands+command)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as in releases
	if output, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("peer: build %s: %w: %s", command, err, output)
	}
	return out, nil
}

// NewServer prepares a server with its configuration in dir and its data in a folder that may be on another
// disk. It doesn't start the server.
func NewServer(binary, dir, data string) (*Server, error) {
	return NewServerAt(ServerConfig{Binary: binary, Dir: dir, Data: data})
}

// NewServerAt prepares a server with all options.
func NewServerAt(c ServerConfig) (*Server, error) {
	c.Host = cmp.Or(c.Host, "127.0.0.1")
	ports, err := FreePorts(4)
	if err != nil {
		return nil, err
	}
	s := &Server{cfg: c}
	s.HTTP, s.SIP, s.mediaAddr = s.address(ports[0]), s.address(ports[1]), s.address(ports[3])
	s.Profile = fmt.Sprintf("127.0.0.1:%d", ports[2])
	// The free HTTP port selects the range of RTP ports, so that two servers on one machine rarely share one.
	s.rtpLow = firstRTPPort + ports[0]%rtpRanges*rtpRangeSize
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("peer: server: %w", err)
	}
	if err := os.WriteFile(s.configPath(), []byte(s.config()), 0o600); err != nil {
		return nil, fmt.Errorf("peer: server: %w", err)
	}
	return s, nil
}

func (s *Server) address(port int) string { return net.JoinHostPort(s.cfg.Host, strconv.Itoa(port)) }

func (s *Server) configPath() string { return filepath.Join(s.cfg.Dir, "guantong.yaml") }

// Data returns the server's data folder.
func (s *Server) Data() string { return s.cfg.Data }

// Host returns the server's address.
func (s *Server) Host() string { return s.cfg.Host }

// Start starts the process with these additional arguments, and waits until it is ready. ctx limits the wait;
// the process runs until life ends. Each start has a new log; Earlier returns the previous ones.
func (s *Server) Start(ctx, life context.Context, args ...string) error {
	if err := s.Launch(life, args...); err != nil {
		return err
	}
	return s.Ready(ctx)
}

// Launch starts the process without waiting.
func (s *Server) Launch(life context.Context, args ...string) error {
	s.launched = time.Now()
	argv := slices.Concat(s.cfg.Within, []string{s.cfg.Binary, "serve", "-config", s.configPath()}, args)
	p, err := StartProcess(life, s.cfg.Dir, nil, argv[0], argv[1:]...)
	if err != nil {
		return err
	}
	if s.Process != nil {
		s.previousLogs = append(s.previousLogs, s.Log())
	}
	s.Process = p
	return nil
}

// Ready waits until a launched process is ready. If that fails, it kills the process.
func (s *Server) Ready(ctx context.Context) error {
	if err := s.pollReadyz(ctx); err != nil {
		s.Kill()
		return fmt.Errorf("peer: server did not get ready: %w; its log ends: %s", err, s.Log().Tail(2000))
	}
	s.StartMS = float64(time.Since(s.launched).Microseconds()) / 1000
	if s.Trust == nil {
		var err error
		if s.Trust, err = Certificate(ctx, s.HTTP); err != nil {
			return err
		}
	}
	return s.readCredentials(ctx)
}

// Earlier returns the output of the server's previous processes, oldest first.
func (s *Server) Earlier() string {
	var all strings.Builder
	for _, l := range s.previousLogs {
		all.WriteString(l.String())
		all.WriteString("--- the process has ended; what follows is another one\n")
	}
	return all.String()
}

// Tool runs a command of the program with the server's configuration, such as "recover", "-force". It returns
// the command's output.
func (s *Server) Tool(ctx context.Context, name string, args ...string) (string, error) {
	argv := slices.Concat(s.cfg.Within, []string{s.cfg.Binary}, strings.Fields(name), []string{"-config", s.configPath()}, args)
	output, err := exec.CommandContext(ctx, argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		return string(output), fmt.Errorf("peer: guantong %s: %w: %s", name, err, output)
	}
	return string(output), nil
}

func (s *Server) pollReadyz(ctx context.Context) error {
	for {
		if cert, err := Certificate(ctx, s.HTTP); err == nil {
			if _, err := NewAPI(s.HTTP, cert).Raw(ctx, http.MethodGet, "/readyz", nil, nil); err == nil {
				return nil
			}
		}
		select {
		case <-time.After(5 * time.Millisecond):
		case <-s.Done():
			return errors.New("it has ended")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Replace sets another program for the next start, as in an upgrade.
func (s *Server) Replace(binary string) error {
	s.cfg.Binary = binary
	if !s.cfg.Earlier {
		return nil
	}
	// The earlier release would have refused the setting noPlainPort, so it is added only now.
	s.cfg.Earlier = false
	text, err := os.ReadFile(s.configPath())
	if err != nil {
		return fmt.Errorf("peer: server: %w", err)
	}
	return os.WriteFile(s.configPath(), append([]byte(noPlainPort), text...), 0o600)
}

// API returns a client that isn't logged in.
func (s *Server) API() *API { return NewAPI(s.HTTP, s.Trust) }

// readCredentials reads the accounts from the output of the first start. Later starts print none.
func (s *Server) readCredentials(ctx context.Context) error {
	if s.User != "" {
		return nil
	}
	admin, phones, err := FirstAccounts(ctx, s.Log())
	s.User, s.Pass, s.Phones = admin.User, admin.Password, phones
	return err
}

// FirstLogin logs the first administrator in and changes the password, which the server requires first.
func (s *Server) FirstLogin(ctx context.Context) (*API, error) {
	admin := Account{s.User, s.Pass}
	session, err := s.API().FirstLogin(ctx, &admin)
	s.Pass = admin.Password
	return session, err
}
