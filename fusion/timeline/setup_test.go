package timeline_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func must[T any](x T, err error) T {
	if err != nil {
		panic(err)
	}
	return x
}

// The groups and people. The county's group is shared; the others are each site's own.
const (
	shared, patrol          fusion.Number = 20001, 30002
	chief, warden, villager fusion.Number = 20101, 30101, 30102
)

// province has a city, its county and that county's township, and one store of files for all.
type province struct {
	*virtual.Network
	t                      *testing.T
	city, county, township *virtual.Site
	began                  state.Millis
	files                  map[string][]byte
}

func newProvince(t *testing.T) *province { return newProvinceAt(t, state.ClusterVersion) }

func newProvinceAt(t *testing.T, version uint32) *province {
	t.Parallel()
	p := &province{Network: virtual.New(), t: t, files: make(map[string][]byte)}
	p.Version = version
	p.city, p.county, p.township = p.Add(1, "丽水市"), p.Add(2, "松阳县"), p.Add(3, "古市镇")
	p.county.Join(p.city, "")
	p.township.Join(p.county, "")
	for number, name := range map[fusion.Number]string{chief: "县长", warden: "网格员", villager: "村民"} {
		p.Sites[number.Site()].Do(command.UnitSet, state.Unit{Number: number, Name: name, Kind: state.PersonUnit})
	}
	p.county.Do(command.GroupSet, state.Group{Number: shared, Name: "联动组", Kind: state.TalkGroup, Open: true})
	p.township.Do(command.GroupSet, state.Group{Number: patrol, Name: "巡查组", Kind: state.TalkGroup, Open: true})
	p.run(time.Minute)
	p.county.Do(command.GroupShare, state.GroupSharing{Group: shared, Sites: []fusion.Site{1, 3}})
	for _, s := range p.Sites {
		s.Do(command.ConditionReport, state.ConditionReport{Own: &state.Condition{}})
	}
	p.run(time.Minute)
	p.began = p.now()
	return p
}

func (p *province) now() state.Millis { return state.MillisOf(p.Now) }

func (p *province) run(d time.Duration) {
	p.t.Helper()
	if err := p.Run(d); err != nil {
		p.t.Fatal(err)
	}
}

func (p *province) write(from, to fusion.Number, text string, files ...state.Attachment) {
	m := state.Message{From: from, To: []fusion.Number{to}, Text: text, Precedence: fusion.Immediate, Attachments: files}
	p.Sites[from.Site()].Do(command.MessagePost, m)
	p.run(time.Second)
}

func (p *province) store(data []byte) (string, error) {
	hash := fmt.Sprintf("sha256:%x", sha256.Sum256(data))
	p.files[hash] = bytes.Clone(data)
	return hash, nil
}

func (p *province) photo(s *virtual.Site, content string) state.Attachment {
	a := state.Attachment{Hash: must(p.store([]byte(content))), Name: "桥.jpg", Type: "image/jpeg",
		Size: int64(len(content))}
	s.Do(command.FileStored, a)
	return a
}

type file struct{ *bytes.Reader }

func (file) Close() error { return nil }

func (p *province) site(s *virtual.Site) timeline.Site {
	open := func(_ context.Context, hash string) (io.ReadSeekCloser, error) {
		if data, there := p.files[hash]; there {
			return file{bytes.NewReader(data)}, nil
		}
		return nil, os.ErrNotExist
	}
	return timeline.Site{Record: s, File: open,
		Audio: func(ctx context.Context, b state.Burst) (io.ReadSeekCloser, error) { return open(ctx, b.File) }}
}

// review is a timeline at a site, from the end of the set-up until it was opened.
type review struct {
	*province
	at *virtual.Site
	id fusion.ID
}

func (p *province) review(at *virtual.Site) review {
	p.run(time.Second)
	t := state.Timeline{Title: "台风", Kind: state.PeriodTimeline, From: p.began, To: p.now()}
	return review{p, at, at.Do(command.TimelineSet, t)}
}

func (r review) reader() *timeline.Reader { return must(r.site(r.at).Open(r.id, r.now())) }

func (r review) overview() timeline.Overview { return must(r.reader().Overview()) }

func (r review) figures() timeline.Figures { return must(r.reader().Figures(r.t.Context())) }

func (r review) items(f timeline.Filter) []timeline.Item { return r.itemsInPages(f, 1000) }

func (r review) itemsInPages(f timeline.Filter, limit int) (items []timeline.Item) {
	for page := (timeline.Page{}); !page.Last; items = append(items, page.Items...) {
		page = must(r.reader().Read(r.t.Context(), page.Until, limit, f))
	}
	return items
}

// want compares the items with lines of "seconds since the start, kind, what, who, text".
func (r review) want(f timeline.Filter, lines ...string) []timeline.Item {
	r.t.Helper()
	items := r.items(f)
	var got []string
	for _, x := range items {
		line := fmt.Sprintln((x.At-r.began+500)/1000, x.Kind, x.What, x.Who, x.Text)
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	if !slices.Equal(got, lines) {
		r.t.Fatalf("the timeline is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(lines, "\n"))
	}
	return items
}

func (r review) ask(sites ...fusion.Site) {
	from, to := r.reader().Span()
	r.at.Do(command.TimelineGather, state.GatherRequest{Timeline: r.id, Sites: sites, From: from, To: to, Media: true})
	r.run(time.Minute)
}

// answer does what the servers' job does.
func (r review) answer() {
	for _, s := range []*virtual.Site{r.county, r.township} {
		for _, q := range must(s.State().OwedTimelines()) {
			if q.Answer == nil {
				s.Do(command.TimelineAnswer, must(r.site(s).Answer(r.t.Context(), q, r.now(), r.store)))
			}
		}
	}
	r.run(time.Minute)
}

func (r review) deliverFiles() {
	for _, x := range must(r.at.State().Contents(0)) {
		r.at.Do(command.ContentHere, state.ContentKey{Hash: x.Hash})
	}
}

func (r review) gather(sites ...fusion.Site) {
	r.ask(sites...)
	r.answer()
	r.deliverFiles()
}

func only(kinds ...timeline.Kind) timeline.Filter { return timeline.Filter{Kinds: kinds} }
