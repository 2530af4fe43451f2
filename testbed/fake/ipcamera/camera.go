package ipcamera

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/bluenviron/gortsplib/v5"
	"github.com/bluenviron/gortsplib/v5/pkg/base"
	"github.com/bluenviron/gortsplib/v5/pkg/description"
	"github.com/bluenviron/gortsplib/v5/pkg/format"
	"github.com/bluenviron/gortsplib/v5/pkg/liberrors"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Camera describes a camera.
type Camera struct {
	Port           int
	User, Password string
	Clip           []byte // a byte stream with one slice in each picture, and without B-frames
	Rate           int    // pictures a second
}

// Run serves until ctx ends.
func (c Camera) Run(ctx context.Context) error {
	codec := &format.H264{PayloadTyp: 96, PacketizationMode: 1}
	track := &description.Media{Type: description.MediaTypeVideo, Formats: []format.Format{codec}}
	server := &gortsplib.Server{RTSPAddress: fmt.Sprint("127.0.0.1:", c.Port)}
	stream := &gortsplib.ServerStream{Server: server, Desc: &description.Session{Medias: []*description.Media{track}}}
	ready := make(chan struct{})
	server.Handler = handler{c, stream, ready}
	if err := server.Start(); err != nil {
		return fmt.Errorf("camera: %w", err)
	}
	defer server.Close()
	packer, err := codec.CreateEncoder()
	err = errors.Join(err, stream.Initialize())
	close(ready)
	if err != nil {
		return fmt.Errorf("camera: %w", err)
	}
	defer stream.Close()

	clip, n := pictures(c.Clip), 0
	for range jobs.Every(ctx, time.Second/time.Duration(c.Rate)) {
		packets, err := packer.Encode(clip[n%len(clip)])
		for _, p := range packets {
			p.Timestamp = uint32(n * (video.ClockRate / c.Rate))
			err = errors.Join(err, stream.WritePacketRTP(track, p))
		}
		if err != nil {
			return fmt.Errorf("camera: %w", err)
		}
		n++
	}
	return nil
}

// pictures returns the NAL units of each picture.
func pictures(clip []byte) (all [][][]byte) {
	const typeMask, lastSliceType = 0x1f, 5 // H.264 table 7-1
	var units [][]byte
	for unit := range frame.Units(clip) {
		units = append(units, unit)
		if unit[0]&typeMask <= lastSliceType {
			all, units = append(all, units), nil
		}
	}
	return all
}

// handler answers RTSP requests.
type handler struct {
	camera Camera
	stream *gortsplib.ServerStream
	ready  <-chan struct{} // the library can prepare a stream only after its server listens
}

func (h handler) OnDescribe(q *gortsplib.ServerHandlerOnDescribeCtx) (*base.Response, *gortsplib.ServerStream, error) {
	return h.admit(q.Conn, q.Request)
}

func (h handler) OnSetup(q *gortsplib.ServerHandlerOnSetupCtx) (*base.Response, *gortsplib.ServerStream, error) {
	return h.admit(q.Conn, q.Request)
}

func (handler) OnPlay(*gortsplib.ServerHandlerOnPlayCtx) (*base.Response, error) {
	return &base.Response{StatusCode: base.StatusOK}, nil
}

func (h handler) admit(conn *gortsplib.ServerConn, q *base.Request) (*base.Response, *gortsplib.ServerStream, error) {
	if !conn.VerifyCredentials(q, h.camera.User, h.camera.Password) {
		return &base.Response{StatusCode: base.StatusUnauthorized}, nil, liberrors.ErrServerAuth{}
	}
	<-h.ready
	return &base.Response{StatusCode: base.StatusOK}, h.stream, nil
}
