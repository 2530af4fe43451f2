package rollout

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// box is a machine on which Guantong has just been installed.
type box struct {
	site.Box
	dir, binary string
	commands    int
	server      *peer.Process
	api         *peer.API // nobody is logged in
	printed     string    // what its commands have said, besides the server
	admin       *peer.API // a township's
}

func (b *box) config() string  { return filepath.Join(b.dir, "guantong.yaml") }
func (b *box) console() string { return b.Host + ":8443" }

func (b *box) argv(command string, args ...string) []string {
	b.commands++
	return slices.Concat(b.Within, []string{b.binary, command, "-config", b.config()}, args)
}

func (b *box) install() error {
	if err := os.MkdirAll(b.dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(b.config(), []byte("# The defaults.\n"), 0o600)
}

func (b *box) run(ctx context.Context, command string, args ...string) error {
	argv := b.argv(command, args...)
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir = b.dir
	out, err := cmd.CombinedOutput()
	if b.printed += string(out); err != nil {
		return fmt.Errorf("guantong %s: %w: %s", command, err, out)
	}
	return nil
}

// serve starts the server, and waits until it is ready.
func (b *box) serve(ctx context.Context, d *harness.Drill, args ...string) (err error) {
	argv := b.argv("serve", args...)
	if b.server, err = peer.StartProcess(d.Life, b.dir, nil, argv[0], argv[1:]...); err != nil {
		return err
	}
	d.AtEnd(func() { _ = b.server.Stop(harness.StopGrace) })
	_, ready, err := harness.PollFor(ctx, time.Minute, 100*time.Millisecond, func() (bool, error) {
		certificate, err := peer.Certificate(ctx, b.console())
		if err != nil {
			return false, nil
		}
		b.api = peer.NewAPI(b.console(), certificate)
		_, err = b.api.Raw(ctx, "GET", "/readyz", nil, nil)
		return err == nil, nil
	})
	if !ready {
		return fmt.Errorf("%s isn't ready: %v: %s", b.Host, err, b.server.Log().Tail(2000))
	}
	return nil
}

// firstLogin uses a password that the box has printed, and returns the account with its new one.
func (b *box) firstLogin(ctx context.Context, user string) (*peer.API, peer.Account, error) {
	found := regexp.MustCompile(`\s` + user + ` +password (\S+)`).FindStringSubmatch(b.printed + b.server.Log().String())
	if found == nil {
		return nil, peer.Account{}, fmt.Errorf("%s has printed no password for %s", b.Host, user)
	}
	account := peer.Account{User: user, Password: found[1]}
	session, err := b.api.FirstLogin(ctx, &account)
	return session, account, err
}
