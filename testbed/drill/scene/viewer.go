package scene

import (
	"context"
	"hash/crc64"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// viewer is a console, played by the Go client, with one slot for video.
type viewer struct {
	client  *sdk.Client
	session *sdk.Session

	mu   sync.Mutex
	seen sight
}

// sight is what a viewer has got.
type sight struct {
	step     string
	octets   int
	last     time.Time
	pictures map[uint64]time.Time // when each was complete, by a checksum of its last packet
}

func (l *levels) openViewer(ctx context.Context, at fusion.Site, local uint16) (*viewer, error) {
	account, err := l.addUser(ctx, at, local, fusion.Dispatcher)
	if err != nil {
		return nil, err
	}
	v := &viewer{seen: sight{pictures: make(map[uint64]time.Time)}}
	if v.client, err = harness.LogInByClient(ctx, l.node(at).Server, account); err != nil {
		return nil, err
	}
	const onlyNewEvents = -1
	if v.session, err = v.client.Open(l.Life, onlyNewEvents, sdk.Handler{VideoSlot: v.noteStep}); err != nil {
		return nil, err
	}
	l.CloseAtEnd(v.session)
	conn, err := media.DialVideo(ctx, media.VideoConfig{Screens: 1, Receive: v.receive}, v.session.OfferVideo)
	if err == nil {
		l.CloseAtEnd(conn)
	}
	return v, err
}

func (v *viewer) noteStep(s wire.VideoSlot) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.seen.step = s.Step
}

func (v *viewer) receive(_ int, p *video.Packet) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.seen.octets += len(p.Payload)
	if p.Marker {
		v.seen.last = time.Now()
		v.seen.pictures[crc64.Checksum(p.Payload, crc64.MakeTable(crc64.ISO))] = v.seen.last
	}
}

// look returns what the viewer has got since the last look.
func (v *viewer) look() sight {
	v.mu.Lock()
	defer v.mu.Unlock()
	s := v.seen
	s.pictures = maps.Clone(s.pictures)
	clear(v.seen.pictures)
	v.seen.octets = 0
	return s
}

// find waits until the viewer's site lists a source.
func (v *viewer) find(ctx context.Context, name string) (source fusion.ID, took time.Duration, err error) {
	took, err = await(ctx, "the source to be listed", func() bool {
		list, _ := v.client.VideoSources(ctx) // empty after an error
		for _, s := range list {
			if s.Name == name && s.Online {
				source = s.ID
				return true
			}
		}
		harness.Sleep(ctx, 100*time.Millisecond) // the server limits requests
		return false
	})
	return source, took, err
}

// watch returns how long the first picture takes.
func (v *viewer) watch(ctx context.Context, source fusion.ID) (time.Duration, error) {
	began := time.Now()
	if err := v.session.Watch(ctx, 0, source, video.MaxLayers-1); err != nil {
		return 0, err
	}
	err := v.awaitPicture(ctx, began)
	return time.Since(began), err
}

func (v *viewer) awaitPicture(ctx context.Context, after time.Time) error {
	_, err := await(ctx, "a picture", func() bool {
		v.mu.Lock()
		defer v.mu.Unlock()
		return v.seen.last.After(after)
	})
	return err
}
