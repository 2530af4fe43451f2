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

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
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
			Talks: info.Talks,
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

// exportPictures adds the pictures of an export's groups from all nodes. Nodes that can't be reached are
// listed as missing.
func (a *recordingArchive) exportPictures(r *http.Request, set *journal.ExportSet) {
	list, unreached := a.allRecordedElsewhere(r)
	for _, node := range unreached {
		set.Missing = append(set.Missing, "video@"+node)
	}
	for _, info := range a.recordings.Sources() {
		for _, x := range a.recordedHere(info, timeOf(set.From), timeOf(set.To)) {
			x.Node = "" // tells exportClips that the recording is at this node
			list = append(list, x)
		}
	}
	for _, x := range list {
		if dutyroom.AnyChosen(set.Groups, x.Groups) {
			a.exportClips(r, set, x)
		}
	}
}

// exportClips adds a recording to an export. Another node's is copied from there.
func (a *recordingArchive) exportClips(r *http.Request, set *journal.ExportSet, x wire.VideoRecording) {
	name, maxClip, end := x.Name, state.Millis(recorder.MaxClip.Milliseconds()), min(x.To, set.To)
	if x.Node != "" {
		name += "@" + x.Node
	}
	for begin := max(x.From, set.From); begin < end; begin += maxClip {
		to := min(begin+maxClip, end)
		set.More = append(set.More, journal.ExportFile{
			Name: fmt.Sprintf("video/%s-%s.mp4", timeOf(begin).UTC().Format("20060102T150405.000Z"), name), At: timeOf(begin),
			Write: func(w io.Writer) error {
				if x.Node == "" {
					return a.copyPictures(w, x.Source, timeOf(begin), timeOf(to))
				}
				return a.copyFrom(w, r, x.Node, fmt.Sprintf("/api/v1/video/recordings/%s/file?from=%d&to=%d", x.Source, begin, to))
			},
		})
	}
}

// copyFrom copies a file from another node. If the recording still grows there, that node redirects once, to
// an address with an end.
func (a *recordingArchive) copyFrom(w io.Writer, r *http.Request, node, uri string) error {
	for range 2 {
		res, err := a.forwarder.askNode(r.Context(), r, node, http.MethodGet, uri, nil)
		if err != nil {
			return err
		}
		if res.StatusCode == http.StatusTemporaryRedirect {
			uri = res.Header.Get("Location")
			_ = res.Body.Close()
			continue
		}
		defer func() { _ = res.Body.Close() }()
		if res.StatusCode != http.StatusOK {
			return fmt.Errorf("node %s: %s", node, res.Status)
		}
		_, err = io.Copy(w, res.Body)
		return err
	}
	return fmt.Errorf("node %s sends us in a circle", node)
}

func (a *recordingArchive) copyPictures(w io.Writer, id fusion.ID, from, to time.Time) error {
	clip, err := a.recordings.Open(id, from, to)
	if err != nil {
		return err
	}
	defer func() { _ = clip.Close() }()
	_, err = io.Copy(w, clip)
	return err
}
