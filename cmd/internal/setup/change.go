package setup

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// changeSite changes an existing site. The configuration is written last, and a second run finishes an
// interrupted one.
func (u *session) changeSite(ctx context.Context, c config.Config, draft configDraft) error {
	if c.Site.Number != u.site.Number {
		if err := u.renumber(ctx, c); err != nil {
			return err
		}
	}
	text, err := requestSetup(ctx, c, url.QueryEscape(c.Site.Name), strconv.FormatBool(u.endTrial))
	if err != nil {
		return err
	}
	if _, err := io.WriteString(u.out, text); err != nil {
		return err
	}
	d := datadir.New(c, nil)
	if u.backup != "" || u.endTrial {
		if err := controlapi.HandOutBackupKey(ctx, d, u.out); err != nil {
			return err
		}
	}
	return errors.Join(draft.commit(), d.ForgetRehearsedSite())
}

// storedSite returns the site in the data directory. Its number is 0 if there is none.
func storedSite(ctx context.Context, c config.Config) (site state.Site, err error) {
	_, err = os.Stat(filepath.Join(c.Data, "record"))
	if errors.Is(err, fs.ErrNotExist) && !datadir.New(c, nil).HasJoined() {
		return site, nil
	}
	text, err := requestSetup(ctx, c)
	if err == nil {
		err = json.Unmarshal([]byte(text), &site)
	}
	return site, err
}

// requestSetup has the running server carry out Answer, or does so itself if none runs.
func requestSetup(ctx context.Context, c config.Config, words ...string) (string, error) {
	text, err := controlapi.At(c.Data).Request(ctx, append([]string{"setup"}, words...)...)
	if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "dial" {
		return text, err
	}
	hasher, err := identity.NewHasher(identity.DefaultParams(), rand.Reader)
	if err != nil {
		return "", err
	}
	d := datadir.New(c, nil)
	if err = d.Open(); err == nil {
		err = openOnlyNode(ctx, d)
	}
	if err == nil {
		text, err = Answer(ctx, d, hasher, words)
	}
	return text, errors.Join(err, d.Close())
}

var errSeveralNodes = errors.New("this site has several nodes: its number is fixed, and other changes need the " +
	"running server 本站有多个节点：编号不能更改，其他设置请在服务运行时更改")

// openOnlyNode opens the record of a stopped server that is its site's only node.
func openOnlyNode(ctx context.Context, d *datadir.Dir) error {
	nodes, err := cluster.StoredNodes(d.RecordConfig())
	if err != nil {
		return err
	}
	if len(nodes) > 1 || (len(nodes) == 0 && d.HasJoined()) {
		return errSeveralNodes
	}
	d.Record, err = cluster.Open(ctx, d.RecordConfig())
	return err
}

// Answer returns the site as JSON. With words it changes the site: they are its escaped name, and whether its
// trial ends.
func Answer(ctx context.Context, d *datadir.Dir, hasher *identity.Hasher, words []string) (string, error) {
	site, err := datadir.SiteOf(d.Record)
	if err != nil {
		return "", err
	}
	if len(words) == 0 {
		text, err := json.Marshal(site)
		return string(text), err
	}
	if site.Name, err = url.QueryUnescape(words[0]); err != nil || len(words) != 2 {
		return "", fmt.Errorf("%q: %w", words, cmdline.ErrUsage)
	}
	if !site.Trial || words[1] != "true" {
		return "", d.WriteAsOperator(ctx, command.SiteSet, site)
	}
	var report strings.Builder
	err = endTrial(ctx, d, hasher, site, &report)
	return report.String(), err
}
