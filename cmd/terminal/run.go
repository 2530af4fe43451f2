package terminal

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/cmd/internal/watchdog"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet"
	"github.com/guantong-net/guantong/transports/internet/nearby"
	"github.com/guantong-net/guantong/transports/kind"
)

// device is a terminal with all its parts.
type device struct {
	cfg        config
	vault      sealed.Vault
	log        *slog.Logger
	store      *store.Store
	damaged    chan struct{}    // gets a value when the store finds damage
	dialSocket *internet.Outlet // the socket from which the internet bearer dials
	credential pki.Credential
	sites      *homeSite
	nearby     *nearby.Finder
	terminal   *field.Terminal
	locator    *field.Locator
	extras     field.Extras
	transports transportParts
	listener   net.Listener
	api        http.Server
	requests   jobs.Group // requests to the API that are being answered
}

// runCommand runs a terminal without a screen.
func (p Program) runCommand(ctx context.Context, args []string, out, errOut io.Writer) error {
	c, rest, err := p.parseCommand("run", args)
	if err != nil {
		return err
	}
	if len(rest) > 0 {
		return fmt.Errorf("run %q: %w", rest, errUsage)
	}
	started := watchdog.Excuse(ctx)
	d, err := openDevice(ctx, c, c.logger(errOut))
	started()
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "terminal %s is up", d.terminal.Unit())
	if d.listener != nil {
		fmt.Fprintf(out, ", API at http://%s", d.listener.Addr())
	}
	fmt.Fprintln(out)
	return errors.Join(d.run(ctx), d.close())
}

// openDevice opens the terminal from its data directory. The terminal continues where it stopped.
func openDevice(ctx context.Context, c config, log *slog.Logger) (d *device, err error) {
	if _, err := os.Stat(filepath.Join(c.Data, identityFile)); errors.Is(err, os.ErrNotExist) {
		return nil, errNotEnrolled
	}
	vault, err := c.vault()
	if err != nil {
		return nil, err
	}
	id, err := readIdentity(c.Data, vault)
	if err != nil {
		return nil, err
	}
	d = &device{cfg: c, vault: vault, log: log, credential: id.Credential, damaged: make(chan struct{}, 1)}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.close())
		}
	}()
	guard := store.NewGuard(c.Reserve, store.FreeAt(c.Data), time.Now)
	d.store, err = store.Open(store.Options{Dir: filepath.Join(c.Data, "record"), Key: vault.Key("record"), SyncWrites: true, Guard: guard, Logger: log,
		OnDamage: func() { jobs.Poke(d.damaged) },
		OnRepair: func(cause error) { log.Error("damaged data was repaired: replace the memory card", "error", cause) },
		OnLoss: func(cause error) {
			log.Error("the terminal goes on with the readable part of its data", "error", cause)
		}})
	if err != nil {
		return d, err
	}
	fileStore, err := files.Open(files.Config{Dir: filepath.Join(c.Data, "files"), Vault: vault, Now: time.Now, Rand: rand.Reader, Room: func(octets int64) error { return guard.Check(int(octets)) }})
	if err != nil {
		return d, err
	}
	d.terminal, err = field.New(ctx, field.Config{Credential: id.Credential, Incarnation: id.Incarnation, Store: disk{d.store}, Files: fileStore, Largest: c.Largest, Log: log,
		Room: func() error { return guard.Check(0) }, Keep: time.Duration(c.KeepDays) * 24 * time.Hour, DutyNumber: c.DutyNumber,
		Jumps: sealed.JSON[clock.Jumps]{Vault: vault, Name: filepath.Join(c.Data, "clock.json")}})
	if err != nil {
		return d, err
	}
	if err := d.openBearers(id); err != nil {
		return d, err
	}
	if err := d.openExtras(id); err != nil {
		return d, err
	}
	return d, d.openAPI()
}

// openExtras opens the optional parts: courier files, location, photos, speech and camera.
func (d *device) openExtras(id identity) (err error) {
	c := d.cfg
	d.extras.Courier = fileCourier{d.terminal, id.Credential, d.sites}
	if c.Position.GPSD != "" || len(c.Position.Command) > 0 {
		d.locator = field.NewLocator(field.LocatorConfig{GPSD: c.Position.GPSD, Command: c.Position.Command, Every: c.Position.Every, Moved: c.Position.Moved, Now: time.Now, Log: d.log},
			func(ctx context.Context, f state.Fix) error { return d.terminal.SetFix(ctx, "gps", f) })
	}
	executable, err := os.Executable()
	if err != nil {
		return err
	}
	d.extras.Scale = c.Scale // the command that makes a photo smaller
	if len(d.extras.Scale) == 0 {
		d.extras.Scale = []string{executable, "scale", "{octets}"} // {octets} stands for the size wanted
	}
	if len(c.Online.Nodes) == 0 { // the rest sets up speech and camera, which log in at those nodes
		return nil
	}
	info, err := os.Stat(c.Online.PasswordFile)
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		err = fmt.Errorf("%s can be read by others: chmod 600", c.Online.PasswordFile)
	}
	if err != nil {
		return err
	}
	password, err := os.ReadFile(c.Online.PasswordFile)
	if err != nil {
		return err
	}
	ca, err := x509.ParseCertificate(d.terminal.Home().CA)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	d.extras.Talk = field.NewTalk(field.TalkConfig{Nodes: c.Online.Nodes, User: c.Online.User, Password: strings.TrimSpace(input.Secret(password)), TLS: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS13},
		Record: c.Sound.Record, Play: c.Sound.Play, Bitrate: c.Sound.Bitrate, Longest: c.Sound.Longest, Groups: d.terminal.Groups, Log: d.log,
		Camera: field.CameraConfig{Command: c.Camera.Command, Most: c.Camera.Most},
		// Speech that wasn't heard live is sent as a message.
		Keep: func(ctx context.Context, x field.Draft, f field.Enclosed) (field.Entry, error) {
			return d.terminal.Send(ctx, "", x, f)
		}})
	return nil
}

// openBearers opens every bearer of this terminal.
func (d *device) openBearers(id identity) (err error) {
	now := d.terminal.Record().Now
	var nodeName pki.NodeName // set when pki.Renewed makes the first certificate
	cert, err := pki.Renewed(func() (c tls.Certificate, err error) {
		c, nodeName, err = id.Credential.Certificate(id.Incarnation, now())
		return c, err
	}, now, func(err error) { d.log.Error("the certificate could not be renewed", "error", err) })
	if err != nil {
		return err
	}
	if wall := time.Now(); wall.UnixMilli() < id.Credential.Made { // the clock is earlier than the enrolment
		d.log.Warn("this machine's clock is wrong: the last time that is known is taken instead", "clock", wall)
	}
	if d.dialSocket, err = internet.NewOutletAt(d.cfg.DialFrom); err != nil {
		return fmt.Errorf("dial_from %q: %w", d.cfg.DialFrom, err)
	}
	home := d.terminal.Home()
	peer := transports.Peer{Site: home.Site, CA: home.CA, Addresses: home.Addresses}
	if len(d.cfg.Home) > 0 {
		peer.Addresses = d.cfg.Home
	}
	d.sites = openHomeSite(d.cfg.Data, peer)
	d.nearby = nearby.New(nearby.Config{Settings: d.cfg.Nearby, Log: d.log})
	return d.transports.open(d.cfg, kind.Host{
		Node: d.cfg.forKinds(home.Site), Log: d.log, Vault: d.vault,
		Sites: kind.Sites{Self: nodeName, Certificate: cert, Admit: d.terminal.Admit,
			Peers:  func(string) func() []transports.Peer { return d.sites.peers },
			Dials:  func() bool { return true },
			Failed: func(string) func(fusion.Site, error) { return func(fusion.Site, error) {} }},
		More: []any{internet.Offer{Greeter: d.sites, Now: now, Nearby: d.nearby.Addresses,
			Port:      func(string, *tls.Config) internet.Port { return d.dialSocket },
			Elsewhere: func(fusion.Site, string) bool { return false }}},
	})
}

func (d *device) openAPI() error {
	if d.cfg.Listen == "" {
		return nil
	}
	token, err := apiToken(d.cfg.Data)
	if err != nil {
		return err
	}
	if d.listener, err = net.Listen("tcp", d.cfg.Listen); err != nil {
		return err
	}
	if err := osdir.WriteFile(filepath.Join(d.cfg.Data, addressFile), []byte(d.listener.Addr().String())); err != nil {
		return err
	}
	d.api = http.Server{Handler: d.requests.Handler(field.NewAPI(d.terminal, token, d.extras, d.log)), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 20 * time.Second,
		WriteTimeout: time.Minute, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(d.log.Handler(), slog.LevelDebug)}
	return nil
}

// run serves until ctx ends.
func (d *device) run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	if d.listener != nil {
		running.Go(func() {
			if err := d.api.Serve(d.listener); !errors.Is(err, http.ErrServerClosed) {
				d.log.Error("the API is over", "error", err)
			}
		})
		defer func() {
			_ = d.api.Close()
			_ = d.requests.Wait(context.WithoutCancel(ctx))
		}()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running.Go(func() { watchdog.Feed(ctx, func() { _, _ = d.terminal.Status() }) }) // reads links and record
	running.Go(func() { d.keepHost(ctx, d.credential) })
	running.Go(func() { d.callWhileRefused(ctx) })
	if len(d.cfg.Nearby.Interfaces) > 0 {
		running.Go(func() { d.nearby.Run(ctx) })
	}
	if d.locator != nil {
		running.Go(func() { d.locator.Run(ctx) })
	}
	for _, job := range d.transports.jobs {
		running.Go(func() { job(ctx) })
	}
	if d.extras.Talk != nil {
		running.Go(func() { d.extras.Talk.Run(ctx) })
	}
	running.Go(func() {
		select {
		case <-d.damaged: // the service manager starts the terminal again, which saves what can be read
			cancel()
		case <-ctx.Done():
		}
	})
	return errors.Join(d.terminal.Run(ctx, d.transports.bearers, d.transports.thin), d.store.Damage())
}

func (d *device) close() error {
	var errs []error
	if d.listener != nil {
		_ = d.listener.Close() // Serve may have closed it already
	}
	if d.dialSocket != nil {
		errs = append(errs, d.dialSocket.Close())
	}
	if d.store != nil {
		errs = append(errs, d.store.Close())
	}
	return errors.Join(errs...)
}
