package capin

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
	"github.com/guantong-net/guantong/transports/httpgate"
)

const (
	linksPerPoll       = 200
	maxEntries         = 5000
	maxMisses          = 5  // this many links without an answer end a poll, since each may take a minute
	unconditionalEvery = 10 // polls; some caches answer "not modified" for ever
)

// round is one poll of a feed.
type round struct {
	*Feed
	now      time.Time
	current  map[digest]seenItem // the entries and files that this round is done with
	newer    []warning.Warning   // the messages that this round has read, without the originals
	complete bool                // no entry is left for the next round
}

// poll fetches the feed and what is new in it. The error says why some of its warnings may be missing.
func (f *Feed) poll(ctx context.Context, now time.Time) error {
	header := http.Header{"Cache-Control": {"no-cache"}}
	f.polls++
	if f.polls%unconditionalEvery != 0 {
		for name, value := range map[string]string{"If-None-Match": f.etag, "If-Modified-Since": f.modified} {
			if value != "" {
				header.Set(name, value)
			}
		}
	}
	answer, err := f.get(ctx, f.cfg.URL, header)
	if err != nil || answer.Status == http.StatusNotModified {
		return err
	}
	r := round{Feed: f, now: now, current: make(map[digest]seenItem), complete: true}
	err = r.read(ctx, answer)
	f.etag, f.modified = "", ""
	if err == nil && r.complete {
		f.etag, f.modified = answer.Header.Get("ETag"), answer.Header.Get("Last-Modified")
	}
	// Entries that have left the feed are forgotten only when there are many: feeds are empty now and then.
	if f.seen == nil || len(f.seen) > 4*maxEntries {
		f.seen = make(map[digest]seenItem)
	}
	maps.Copy(f.seen, r.current)
	return err
}

func (r *round) read(ctx context.Context, answer httpgate.Answer) error {
	if warningfile.IsJSON(answer.Body) || r.cfg.Service != "" {
		return r.readList(ctx, answer.Body)
	}
	if len(bytes.TrimSpace(answer.Body)) == 0 {
		r.Show("entries", "0")
		return nil
	}
	root, _, err := xmlfile.Parse(answer.Body)
	if err != nil || !isFeed(root) { // the URL may serve a warning directly
		r.Show("entries", "1")
		return r.takeOnce(ctx, "the feed", answer.Body, warningFile)
	}
	entries := entriesOf(root, answer.URL)
	r.Show("entries", strconv.Itoa(len(root.All("entry"))+len(root.All("item"))+len(root.Child("channel").All("item"))))
	if len(entries) > maxEntries {
		r.refuse("the feed's oldest entries", fusion.E(fusion.BadRequest, "too_many_entries",
			"it has %d entries, and only the newest %d are read", len(entries), maxEntries))
		entries = entries[:maxEntries]
	}
	return cmp.Or(r.takeOnce(ctx, "the feed", answer.Body, feedList), r.follow(ctx, entries))
}

// follow fetches the entries that are new. One bad entry among good ones is only counted, but a feed whose
// newest entry can't be read is faulty.
func (r *round) follow(ctx context.Context, entries []entry) (fault error) {
	fetched, missed := 0, 0
	for i, e := range entries {
		item, seen := r.seen[e.version]
		if !seen {
			fetched++
			if fetched > linksPerPoll || missed == maxMisses {
				r.complete = false
				break
			}
			var retry bool
			retry, item.err = r.fetch(ctx, e)
			if retry {
				r.complete, fault = false, cmp.Or(fault, item.err)
				if httpgate.Passing(item.err) { // a temporary error
					missed++
				}
				continue
			}
		}
		r.current[e.version] = item
		if i == 0 { // the newest entry
			fault = item.err
		}
	}
	return fault
}

// fetch takes the file of an entry. A link that fails is tried again, because feeds list files before they
// exist.
func (r *round) fetch(ctx context.Context, e entry) (retry bool, err error) {
	answer, err := r.client.Get(ctx, e.link, nil, capxml.MaxArchive)
	if errors.Is(err, httpgate.ErrHost) || fusion.ReasonOf(err) == "answer_too_large" {
		r.refuse("a link", err)
		return false, err
	} else if err != nil {
		return true, err
	}
	err = r.takeOnce(ctx, "a linked file", answer.Body, warningFile)
	return httpgate.Passing(err), err
}

// The values of takeOnce's isFeedList.
const (
	feedList    = true
	warningFile = false
)

// takeOnce stores the messages of a file, unless it was read before. A feed's list needn't contain any.
func (r *round) takeOnce(ctx context.Context, source string, data []byte, isFeedList bool) error {
	sum := sha256.Sum256(data)
	item, seen := r.seen[sum]
	if !seen {
		messages, err := warningfile.Read(data)
		switch {
		case isFeedList && errors.Is(err, warning.ErrFormat):
			return nil
		case err != nil:
			r.refuse(source, err)
		default:
			_, err = r.take(ctx, source, r.stillValid(messages))
		}
		item.err = err
		if httpgate.Passing(err) {
			return err // a temporary error, so the file doesn't count as seen
		}
	}
	r.current[sum] = item
	return item.err
}

// stillValid notes the feed's news, and leaves out what a newer message of this round replaces. After an
// outage nobody is woken for a warning that has been lifted since.
func (r *round) stillValid(messages []capxml.Result) []capxml.Result {
	for _, m := range messages {
		w := m.Warning
		r.noteNews(m)
		if m.Err == nil {
			r.newer = append(r.newer, warning.Warning{ID: w.ID, Kind: w.Kind, Refers: w.Refers, Status: w.Status})
		}
	}
	return slices.DeleteFunc(messages, func(m capxml.Result) bool {
		return m.Err == nil && slices.ContainsFunc(r.newer, func(w warning.Warning) bool { return w.Replaces(m.Warning) })
	})
}

func (r *round) noteNews(m capxml.Result) {
	// A heartbeat, or a message dated in the future, counts as news of this moment.
	if errors.Is(m.Err, warning.ErrNotAWarning) || m.Warning.ID.Sent.After(r.now) {
		r.lastNewsAt = r.now
	} else if m.Warning.ID.Sent.After(r.lastNewsAt) {
		r.lastNewsAt = m.Warning.ID.Sent
	}
}
