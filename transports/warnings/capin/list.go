package capin

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// maxPages limits the pages of nmc.cn's list in one poll.
const maxPages = 20

// get fetches a page of the feed, and notes its server's clock. It signs by that clock, since ours may be wrong.
func (f *Feed) get(ctx context.Context, address string, header http.Header) (httpgate.Answer, error) {
	address = f.account.sign(address, header, cmp.Or(f.sourceTime(), time.Now()), rand.Text())
	answer, err := f.client.Get(ctx, address, header, capxml.MaxArchive)
	if date, err := http.ParseTime(answer.Header.Get("Date")); err == nil {
		f.date, f.dateAt = date, time.Now()
	}
	if words := warningfile.Refusal(answer.Body); words != "" && err == nil {
		err = fusion.E(fusion.BadRequest, "peer_refused", "%s refused: %s", f.client.Host(), f.client.Quote(words))
	}
	if answer.Status != 0 { // a request that hasn't arrived can't count against the account
		f.refusals.note(err != nil, f.cfg.Every, time.Now())
	}
	return answer, err
}

// readList takes a service's list in JSON, with its further pages.
func (r *round) readList(ctx context.Context, first []byte) error {
	messages, err := warningfile.Read(first)
	if err != nil {
		r.Refused("the feed", err)
		return err
	}
	if credit := warningfile.Credit(first); credit != "" {
		r.Show("attribution", r.client.Quote(credit))
	}
	if r.cfg.Service != "" { // one place may have no warning for weeks
		r.lastNewsAt = r.now
	}
	all, pages, fault := messages, warningfile.Pages(first), r.takeEntries(ctx, messages)
	for page := 2; page <= min(pages, maxPages) && err == nil && !httpgate.Passing(fault); page++ {
		messages, err = r.readPage(ctx, page)
		all, fault = append(all, messages...), cmp.Or(err, r.takeEntries(ctx, messages), fault)
	}
	r.Show("entries", strconv.Itoa(len(all)))
	if fault == nil && pages > maxPages {
		return fusion.E(fusion.BadRequest, "answer_too_large",
			"only %d of %d pages are read; raise pageSize in the url", maxPages, pages)
	}
	if fault == nil {
		r.noteList(ctx, all)
	}
	return fault
}

func (r *round) readPage(ctx context.Context, page int) ([]capxml.Result, error) {
	path, rawQuery, _ := strings.Cut(r.cfg.URL, "?")
	query, _ := url.ParseQuery(rawQuery) // it keeps what it can read
	query.Set("pageNo", strconv.Itoa(page))
	answer, err := r.get(ctx, path+"?"+query.Encode(), http.Header{})
	if err != nil {
		return nil, err
	}
	return warningfile.Read(answer.Body)
}

// takeEntries stores the entries that are new. The feed is faulty while it lists one that can't be read.
func (r *round) takeEntries(ctx context.Context, messages []capxml.Result) (fault error) {
	for _, m := range messages {
		sum := sha256.Sum256(fmt.Append(nil, state.NoticeID(m.Warning), m.Err))
		item, seen := r.seen[sum]
		if !seen {
			r.noteNews(m)
			if _, item.err = r.take(ctx, "the feed", []capxml.Result{m}); httpgate.Passing(item.err) {
				return item.err
			}
		}
		r.current[sum], fault = item, cmp.Or(fault, item.err)
	}
	return fault
}
