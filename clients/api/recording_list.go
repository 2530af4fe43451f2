package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// maxRecordingsPerPage is how many recordings a page of a list has at most.
const maxRecordingsPerPage = 5000

// recordingPage merges the nodes' lists of recordings into one page.
type recordingPage struct {
	list      []wire.VideoRecording
	unreached []string
	// cutoff is the time before which some node has more recordings than it has listed; 0: none has.
	cutoff state.Millis
}

// add adds a node's page.
func (s *recordingPage) add(p wire.VideoRecordings) {
	s.list = append(s.list, p.Items...)
	if p.Next != "" && len(p.Items) > 0 {
		s.cutoff = max(s.cutoff, p.Items[len(p.Items)-1].From)
	}
}

// page gives the newest recordings that begin before a time (0: now). Those that begin together stay on one
// page, since the time is the next page's cursor.
func (s *recordingPage) page(before state.Millis, limit int) wire.VideoRecordings {
	list := slices.DeleteFunc(s.list, func(x wire.VideoRecording) bool {
		onEarlierPage := before > 0 && x.From >= before
		onLaterPage := x.From < s.cutoff // listing it now would skip recordings that a node hasn't sent yet
		return onEarlierPage || onLaterPage
	})
	slices.SortStableFunc(list, func(a, b wire.VideoRecording) int { return cmp.Compare(b.From, a.From) })
	n, cutoff := min(len(list), limit), s.cutoff
	for n > 0 && n < len(list) && list[n].From == list[n-1].From {
		n++
	}
	if n < len(list) {
		cutoff = list[n-1].From
	}
	out := wire.VideoRecordings{Items: append([]wire.VideoRecording{}, list[:n]...), Unreached: s.unreached}
	if cutoff > 0 {
		out.Next = strconv.FormatInt(int64(cutoff), 10)
	}
	return out
}

// listRecordings lists the recordings of one source, or of all that the caller may see.
func (s *recordingRoutes) listRecordings(r *http.Request) (wire.VideoRecordings, error) {
	q := query{r: r}
	from, to := time.UnixMilli(q.integer("from")), time.UnixMilli(q.integer("to"))
	before, limit := q.millis("cursor"), int(min(q.integer("limit"), maxRecordingsPerPage))
	var onlySource fusion.ID
	if q.text("source") != "" {
		onlySource = q.id("source")
	}
	if q.err != nil {
		return wire.VideoRecordings{}, q.err
	}
	if to.UnixMilli() == 0 {
		to = s.now().Add(time.Minute)
	}
	seen, err := viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) ([]video.Info, error) {
		return dispatch.Filter(s.recordings.Sources(), seenWith(vis, seesRecording)), nil
	})
	if err != nil {
		return wire.VideoRecordings{}, err
	}
	all := s.archive.recordedElsewhere(r, r.URL.Query())
	for _, info := range seen {
		if onlySource.IsZero() || info.ID == onlySource {
			all.list = append(all.list, s.archive.recordedHere(info, from, to)...)
		}
	}
	return all.page(before, cmp.Or(limit, maxRecordingsPerPage)), nil
}

// recordingArchive finds and copies recorded pictures, at this node and at the others.
type recordingArchive struct {
	recordings Recordings
	others     Others
	forwarder  *forwarder
	node       string
}

// recordedHere lists this node's recordings of a source.
func (a *recordingArchive) recordedHere(info video.Info, from, to time.Time) (list []wire.VideoRecording) {
	for _, span := range a.recordings.Spans(info.ID, from, to) {
		x := wire.VideoRecording{
			Source: info.ID, Name: info.Name, Folder: info.Folder, Groups: info.Groups, From: state.Millis(span.From.UnixMilli()), To: state.Millis(span.To.UnixMilli()), Size: span.Octets, Kept: span.Kept, Live: span.Live,
		}
		if a.others != nil {
			x.Node = a.node
		}
		if age := a.recordings.Age(); age > 0 && !span.Kept {
			x.Until = state.Millis(span.To.Add(age).UnixMilli())
		}
		list = append(list, x)
	}
	return list
}

// recordedElsewhere lists other nodes' recordings of pictures: one page of each node.
func (a *recordingArchive) recordedElsewhere(r *http.Request, q url.Values) (all recordingPage) {
	if a.others == nil || isForwarded(r) {
		return all
	}
	ctx, cancel := context.WithTimeout(r.Context(), nodeListTimeout)
	defer cancel()
	var mu sync.Mutex
	var nodes sync.WaitGroup
	for _, node := range a.others.Names() {
		nodes.Go(func() {
			page, err := a.recordedAtNode(ctx, r, node, q)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				all.unreached = append(all.unreached, node)
			}
			all.add(page)
		})
	}
	nodes.Wait()
	slices.Sort(all.unreached)
	return all
}

// allRecordedElsewhere lists all recordings of other nodes in the time that a request names.
func (a *recordingArchive) allRecordedElsewhere(r *http.Request) (list []wire.VideoRecording, unreached []string) {
	q, before := r.URL.Query(), state.Millis(0)
	for {
		some := a.recordedElsewhere(r, q)
		page := some.page(before, maxRecordingsPerPage)
		list, unreached = append(list, page.Items...), append(unreached, page.Unreached...)
		if page.Next == "" || len(page.Items) == 0 {
			slices.Sort(unreached)
			return list, slices.Compact(unreached)
		}
		q.Set("cursor", page.Next)
		before = page.Items[len(page.Items)-1].From
	}
}

// recordedAtNode asks one node for a page of its recordings.
func (a *recordingArchive) recordedAtNode(
	ctx context.Context, r *http.Request, node string, q url.Values,
) (page wire.VideoRecordings, err error) {
	res, err := a.forwarder.askNode(ctx, r, node, http.MethodGet, "/api/v1/video/recordings?"+q.Encode(), nil)
	if err != nil {
		return page, err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		return page, fmt.Errorf("node %s: %s", node, res.Status)
	}
	if err := json.NewDecoder(io.LimitReader(res.Body, maxNodeList)).Decode(&page); err != nil {
		return wire.VideoRecordings{}, fmt.Errorf("node %s: %w", node, err)
	}
	for i := range page.Items {
		page.Items[i].Node = node
	}
	return page, nil
}
