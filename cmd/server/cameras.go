package server

import (
	"crypto/rand"
	"crypto/tls"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/rtmp"
	"github.com/guantong-net/guantong/transports/camera/rtsp"
	"github.com/guantong-net/guantong/transports/camera/srt"
	"github.com/guantong-net/guantong/transports/kind"
)

// cameraSpecs lists the cameras that we call, and the ports that have an address to listen at.
func (s *equipment) cameraSpecs(c config.Cameras) (list devices.Specs) {
	for _, cam := range c.Called {
		list = append(list, cameraSpec(s, "camera", cam.Name, cam, s.openPulledCamera))
	}
	const port = "port for cameras"
	if c.RTSP.Listen != "" {
		list = append(list, cameraSpec(s, port, "rtsp", c.RTSP, s.openRTSPServer))
	}
	if c.SRT.Listen != "" {
		list = append(list, cameraSpec(s, port, "srt", c.SRT, s.openSRTServer))
	}
	if c.RTMP.On() {
		list = append(list, cameraSpec(s, port, "rtmp", c.RTMP, s.openRTMPServer))
	}
	if c.GB28181.Listen != "" {
		list = append(list, cameraSpec(s, port, "gb28181", c.GB28181, s.openGB28181))
	}
	return list
}

// cameraSpec describes a camera or a port. On trial it adds its sources to a switch that nobody watches.
func cameraSpec[S any](s *equipment, noun, name string, settings S,
	open func(S, *video.Switch) (kind.Parts, error)) devices.Spec {
	return devices.Spec{Kind: kind.Kind{Noun: noun},
		Device: kind.Device{Name: name, Settings: settings,
			Open: func(kind.Host) (kind.Parts, error) { return open(settings, s.pictures.video) }},
		Trial: func(kind.Host) (kind.Parts, error) { return open(settings, s.trialSwitch) }}
}

// openRTSPServer creates the RTSP server. Its Ears decode the cameras' AAC sound.
func (s *equipment) openRTSPServer(c rtsp.ServerConfig, sw *video.Switch) (kind.Parts, error) {
	throttle := identity.NewThrottle(identity.ThrottleConfig{Now: time.Now})
	c.Realm = s.cfg.Site.Realm
	return kind.Parts{Gateways: []transports.Gateway{rtsp.NewServer(c, rtsp.Deps{
		Switch: sw, Allow: throttle.Allow, Success: throttle.Success, May: s.people.directory.MayWatch,
		Describe: s.people.directory.Describe, Ears: s.aacDecoder,
		Rand: rand.Reader, Log: s.log,
		Account: func(user string) (rtsp.Account, bool) {
			a, ok := s.people.directory.ByUser(user)
			return rtsp.Account{User: a.User, HA1: a.HA1MD5, Unit: a.Unit}, ok
		},
	})}}, nil
}

// openSRTServer creates the SRT listener, and a gateway for each of its streams.
func (s *equipment) openSRTServer(c srt.Settings, sw *video.Switch) (kind.Parts, error) {
	cfg, err := c.Config(s.cfg.Site.Number)
	if err != nil {
		return kind.Parts{}, err
	}
	cfg.Ears, cfg.Log = s.aacDecoder, s.log
	listener, err := srt.NewDoor(cfg, sw)
	if err != nil {
		return kind.Parts{}, err
	}
	d := kind.Parts{Gateways: []transports.Gateway{listener}, Close: func() {
		for _, stream := range listener.Streams() {
			stream.Source().Remove()
		}
	}}
	for _, stream := range listener.Streams() {
		d.Gateways = append(d.Gateways, stream)
	}
	return d, nil
}

func (s *equipment) openPulledCamera(cam config.PulledCamera, sw *video.Switch) (kind.Parts, error) {
	pull, err := s.openCamera(cam, sw)
	if err != nil {
		return kind.Parts{}, err
	}
	return kind.Parts{Gateways: []transports.Gateway{pull}, Close: pull.Source().Remove}, nil
}

func (s *equipment) openCamera(cam config.PulledCamera, sw *video.Switch) (*camera.Pull, error) {
	password, err := transports.PasswordBy(cam.PasswordFile, cam.PasswordFrom)
	if err != nil {
		return nil, err
	}
	info := cam.Info(s.cfg.Site.Number, video.Fixed)
	if strings.HasPrefix(cam.Address, config.SRTScheme) {
		c, err := cam.SRT(password)
		if err != nil {
			return nil, err
		}
		c.Info, c.Log, c.Ears = info, s.log, s.aacDecoder
		return srt.New(c, sw)
	}
	c := cam.RTSP(password)
	c.Info, c.Log, c.Ears = info, s.log, s.aacDecoder
	return rtsp.New(c, sw)
}

func (s *equipment) openRTMPServer(c rtmp.Settings, sw *video.Switch) (kind.Parts, error) {
	return kind.Parts{Gateways: []transports.Gateway{rtmp.NewServer(c, rtmp.Deps{
		Switch: sw, Source: s.sourceOfKey, Ears: s.aacDecoder, Log: s.log,
		Certificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) { return s.console.trust.certificate(hello) },
	})}}, nil
}

// sourceOfKey derives the source's ID from its name, so a drone with a new key keeps its place on the walls.
func (s *equipment) sourceOfKey(key string) (video.Info, bool) {
	x, valid := state.Find(s.node, (*state.View).StreamKey, state.StreamKeyHash(key))
	id := video.CameraID(s.cfg.Site.Number, "rtmp/"+x.Name)
	return video.Info{ID: id, Name: x.Name, Kind: video.Drone, Groups: x.Groups}, valid
}

// streamAddresses follows reloads.
func (s *equipment) streamAddresses(host string) []string {
	if c := s.reloaded.Load(); c != nil {
		return c.Cameras.RTMP.Addresses(host)
	}
	return s.cfg.Cameras.RTMP.Addresses(host)
}
