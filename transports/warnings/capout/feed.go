package capout

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// FeedSettings are a system that polls our warnings, in the configuration file.
type FeedSettings struct {
	Name          string `yaml:"name"`
	TokenFile     string `yaml:"token_file"`
	notify.Filter `yaml:",inline"`
}

// Check reports settings that can't work.
func (s FeedSettings) Check() (err error) {
	if s.TokenFile == "" {
		err = errors.New("token_file: a feed needs a token")
	}
	return errors.Join(httpgate.CheckName(s.Name), s.Filter.Check(), err)
}

const requestsPerSecond = 10

// Feed is a transports.Gateway, and the http.Handler of the list and of each message's CAP.
type Feed struct {
	*httpgate.Health
	filter notify.Filter
	deps   Deps
	door   *httpgate.Door // checks the token and limits the rate
}

// NewFeed reads the system's token.
func NewFeed(s FeedSettings, d Deps) (*Feed, error) {
	door, err := httpgate.NewDoor(s.TokenFile, requestsPerSecond)
	if err != nil {
		return nil, fmt.Errorf("token_file: %w", err)
	}
	return &Feed{httpgate.NewHealth(s.Name, "cap_feed", "", d.Log), s.Filter, d, door}, nil
}

// Run implements transports.Gateway. All work is done in requests.
func (f *Feed) Run(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

// ServeHTTP answers with the list, or with a message if the path ends in its ID and ".xml". If the record
// can't be read, that is an error, and never an empty list.
func (f *Feed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	err := f.door.Serve(w, r, func() error {
		items, err := f.items()
		if err != nil {
			return err
		}
		kind, file := "application/atom+xml; charset=utf-8", []byte(nil)
		if rest := strings.Trim(strings.TrimPrefix(r.URL.Path, httpgate.Prefix+f.Name()), "/"); rest == "" {
			file, err = f.atom(items, "https://"+r.Host)
		} else {
			kind = capType
			file, err = f.message(r.Context(), items, strings.TrimSuffix(path.Base(rest), ".xml"))
		}
		if err != nil {
			return err
		}
		f.Show("last_polled", time.Now().In(warning.Beijing()).Format("2006-01-02 15:04 -07:00"))
		w.Header().Set("Content-Type", kind)
		w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(file)))
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
		return nil
	})
	if err != nil {
		f.Refused("a request", err)
	}
}

// items returns the messages that this feed may show.
func (f *Feed) items() (items []Item, err error) {
	all, err := f.deps.Warnings.Current()
	for _, x := range all {
		// Exercises and tests, also those of other systems, are shown only if this gateway is admitted to them.
		x.Exercise = notify.MarkOf(x.Warning, x.Exercise)
		if !f.filter.Takes(x.Warning, x.Exercise) || f.deps.Admits.Check(f.Name(), x.Exercise) != nil {
			continue
		}
		if x.Exercise != "" {
			x.Warning = notify.Marked(x.Warning)
		}
		items = append(items, x)
	}
	return items, err
}

func (f *Feed) message(ctx context.Context, items []Item, id string) ([]byte, error) {
	for _, x := range items {
		if x.ID.String() == id {
			return f.deps.file(ctx, x.Warning)
		}
	}
	return nil, fusion.E(fusion.NotFound, "warning_unknown", "the feed has no such message, or no longer")
}
