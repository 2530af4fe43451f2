package load

import (
	"context"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/peer"
)

// PicturesConfig says who films and who watches. It is passed to a child process as JSON.
type PicturesConfig struct {
	HTTP        string   `json:"http"`
	Certificate []byte   `json:"certificate"` // DER
	Cameras     []string `json:"cameras"`     // tokens of sessions, one for each
	Viewers     []string `json:"viewers"`
	Octets      int      `json:"octets"` // of a picture
	Rate        int      `json:"rate"`   // pictures a second
}

// Seen is what all viewers together have seen since the last Reset.
type Seen struct {
	Streams  int `json:"streams"`  // pairs of viewer and camera with at least one complete picture
	Packets  int `json:"packets"`  // that arrived
	Again    int `json:"again"`    // of Packets, those that were sent a second time
	Missing  int `json:"missing"`  // that never arrived
	Filmed   int `json:"filmed"`   // pictures of all cameras
	Pictures int `json:"pictures"` // complete ones, of all viewers
	Lost     int `json:"lost"`     // filmed pictures that weren't complete, of all viewers
	Octets   int `json:"octets"`   // average UDP payload of one packet
}

// Pictures are cameras and viewers in one process. Each has a WebSocket and a media session, like a console's
// page.
type Pictures struct {
	cfg     PicturesConfig
	cameras []*camera
	viewers []*viewer
}

const (
	// A payload begins with a NAL unit header, and then has three numbers at these offsets.
	pictureNumberAt = 1
	packetIndexAt   = 5
	packetCountAt   = 7
	pictureHead     = 9 // octets of all that

	nalSlice    = 0x41
	nalIDRSlice = 0x65

	packetOctets   = 1180
	packetOverhead = 12 + 8 + 16 // RTP header, its extension, and the SRTP tag
)

// camera films synthetic pictures. Each packet contains its number and that of its picture.
type camera struct {
	session        *sdk.Session
	media          *media.Video
	source         fusion.ID
	keyFrameWanted atomic.Bool
	lastPicture    uint32 // number of the last picture
	lastAtReset    uint32 // lastPicture at the last Reset
	seq            uint16
}

// viewer watches every camera.
type viewer struct {
	session *sdk.Session
	media   *media.Video

	mu      sync.Mutex
	slots   []stream // one for each camera, in the order of Pictures.cameras
	octets  int
	packets int
}

// stream counts the packets that a viewer received of each recent picture of one camera.
type stream struct {
	packetsReceived  [256]uint16 // received so far, indexed by picture number modulo 256
	pictureNumbers   [256]uint32 // the picture that each entry of packetsReceived counts
	lastAtReset      uint32      // pictures up to this one don't count
	completePictures int
}

// NewPictures opens all sessions. Nobody watches yet.
func NewPictures(ctx context.Context, c PicturesConfig) (*Pictures, error) {
	p := &Pictures{cfg: c}
	trust, err := x509.ParseCertificate(c.Certificate)
	if err != nil {
		return nil, fmt.Errorf("load: pictures: %w", err)
	}
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: peer.Pinned(trust)}}
	certificate, err := media.NewCertificate()
	if err != nil {
		return nil, fmt.Errorf("load: pictures: %w", err)
	}
	open := func(token string, h sdk.Handler) (*sdk.Session, error) {
		client := sdk.New("https://"+c.HTTP, sdk.Options{HTTP: web})
		client.SetToken(token)
		return client.Open(ctx, newEventsOnly, h)
	}
	for _, token := range c.Cameras {
		cam := &camera{}
		cam.keyFrameWanted.Store(true)
		if cam.session, err = open(token, sdk.Handler{}); err != nil {
			return nil, errors.Join(fmt.Errorf("load: camera: %w", err), p.Close())
		}
		p.cameras = append(p.cameras, cam)
		config := media.VideoConfig{Layers: 1, Certificate: certificate,
			KeyFrame: func(uint8) { cam.keyFrameWanted.Store(true) }}
		if cam.media, err = media.DialVideo(ctx, config, cam.session.OfferVideo); err != nil {
			return nil, errors.Join(fmt.Errorf("load: camera: %w", err), p.Close())
		}
		if cam.source, err = cam.session.Film(ctx, "camera"); err != nil {
			return nil, errors.Join(fmt.Errorf("load: film: %w", err), p.Close())
		}
	}
	for _, token := range c.Viewers {
		v := &viewer{slots: make([]stream, len(c.Cameras))}
		if v.session, err = open(token, sdk.Handler{}); err != nil {
			return nil, errors.Join(fmt.Errorf("load: viewer: %w", err), p.Close())
		}
		p.viewers = append(p.viewers, v)
	}
	return p, nil
}

// Watch opens a media session for each viewer, and shows all cameras there.
func (p *Pictures) Watch(ctx context.Context) error {
	certificate, err := media.NewCertificate()
	if err != nil {
		return fmt.Errorf("load: pictures: %w", err)
	}
	for _, v := range p.viewers {
		if v.media, err = media.DialVideo(ctx, media.VideoConfig{Screens: len(p.cameras), Certificate: certificate, Receive: v.countPacket}, v.session.OfferVideo); err != nil {
			return fmt.Errorf("load: viewer: %w", err)
		}
		for slot, cam := range p.cameras {
			const onlyLayer = 0
			if err := v.session.Watch(ctx, slot, cam.source, onlyLayer); err != nil {
				return fmt.Errorf("load: watch: %w", err)
			}
		}
	}
	return nil
}

// Film lets all cameras film for a while, and returns how many packets they sent.
func (p *Pictures) Film(ctx context.Context, d time.Duration) (sent int, err error) {
	tick := time.NewTicker(time.Second / time.Duration(p.cfg.Rate))
	defer tick.Stop()
	for end := time.Now().Add(d); time.Now().Before(end); {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return sent, ctx.Err()
		}
		for _, cam := range p.cameras {
			n, err := cam.sendPicture(p.cfg.Octets, uint32(video.ClockRate/p.cfg.Rate))
			sent += n
			if err != nil {
				return sent, err
			}
		}
	}
	return sent, nil
}

// sendPicture sends one picture, and returns the number of packets. It is a key frame if one was requested.
// ticks is the RTP time between two pictures.
func (cam *camera) sendPicture(octets int, ticks uint32) (int, error) {
	cam.lastPicture++
	kind := byte(nalSlice)
	if cam.keyFrameWanted.Swap(false) {
		kind = nalIDRSlice
	}
	packetCount := max(1, octets/packetOctets)
	payload := make([]byte, packetOctets)
	for i := range packetCount {
		payload[0] = kind
		binary.BigEndian.PutUint32(payload[pictureNumberAt:], cam.lastPicture)
		binary.BigEndian.PutUint16(payload[packetIndexAt:], uint16(i))
		binary.BigEndian.PutUint16(payload[packetCountAt:], uint16(packetCount))
		cam.seq++
		if err := cam.media.Send(&video.Packet{Marker: i == packetCount-1, Seq: cam.seq, Time: cam.lastPicture * ticks, Payload: payload}); err != nil {
			return i, err
		}
	}
	return packetCount, nil
}

// countPacket counts a packet, and its picture once all packets of that have arrived.
func (v *viewer) countPacket(slot int, p *video.Packet) {
	if len(p.Payload) < pictureHead || slot >= len(v.slots) {
		return
	}
	picture, total := binary.BigEndian.Uint32(p.Payload[pictureNumberAt:]), binary.BigEndian.Uint16(p.Payload[packetCountAt:])
	v.mu.Lock()
	defer v.mu.Unlock()
	v.packets++
	v.octets += len(p.Payload) + packetOverhead
	s := &v.slots[slot]
	if picture <= s.lastAtReset {
		return
	}
	i := picture % uint32(len(s.packetsReceived))
	if s.pictureNumbers[i] != picture {
		s.pictureNumbers[i], s.packetsReceived[i] = picture, 0
	}
	s.packetsReceived[i]++
	if s.packetsReceived[i] == total {
		s.completePictures++
	}
}

// Reset sets all counters to zero. Pictures that were filmed before don't count any more.
func (p *Pictures) Reset() {
	for _, cam := range p.cameras {
		cam.lastAtReset = cam.lastPicture
	}
	for _, v := range p.viewers {
		v.mu.Lock()
		clear(v.slots)
		for i, cam := range p.cameras {
			v.slots[i].lastAtReset = cam.lastAtReset
		}
		v.packets, v.octets = 0, 0
		v.mu.Unlock()
	}
}

// Count returns the sums of all viewers.
func (p *Pictures) Count() (out Seen) {
	for _, cam := range p.cameras {
		out.Filmed += int(cam.lastPicture - cam.lastAtReset)
	}
	for _, v := range p.viewers {
		v.mu.Lock()
		out.Packets += v.packets
		out.Octets += v.octets
		for i, cam := range p.cameras {
			complete := v.slots[i].completePictures
			if complete > 0 {
				out.Streams++
			}
			out.Pictures += complete
			out.Lost += int(cam.lastPicture-cam.lastAtReset) - complete
		}
		v.mu.Unlock()
		if v.media != nil {
			st := v.media.Stats()
			out.Again += int(st.Again)
			out.Missing += int(st.Lost)
		}
	}
	out.Octets /= max(1, out.Packets)
	return out
}

// Close ends all sessions.
func (p *Pictures) Close() error {
	var errs []error
	closeClient := func(s *sdk.Session, m *media.Video) {
		if m != nil {
			errs = append(errs, m.Close())
		}
		_ = s.Close() // nothing depends on it any more
	}
	for _, cam := range p.cameras {
		closeClient(cam.session, cam.media)
	}
	for _, v := range p.viewers {
		closeClient(v.session, v.media)
	}
	return errors.Join(errs...)
}
