package main

import (
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera/gb28181"
	"github.com/guantong-net/guantong/transports/camera/rtsp"
	"github.com/guantong-net/guantong/transports/camera/srt"
)

// camerasConfig configures external cameras, by protocol, and their recording.
type camerasConfig struct {
	Called    []pulledCamera    `yaml:"called"` // cameras to which the server connects
	RTSP      rtsp.ServerConfig `yaml:"rtsp"`
	SRT       srt.Settings      `yaml:"srt"`
	GB28181   gb28181.Settings  `yaml:"gb28181"`
	Recording recorder.Settings `yaml:"recording"`
}

func (c camerasConfig) check() error {
	return errors.Join(slices.Concat(c.checkPulled(), c.SRT.Check(), c.GB28181.Check(), c.Recording.Check())...)
}

// openCameras creates the gateways to external cameras.
func (s *server) openCameras(d radio.Deps) (list []transports.Gateway, err error) {
	s.aacDecoder = sound.FindHelper()
	for _, open := range []func() ([]transports.Gateway, error){
		s.openPulledCameras,
		s.openRTSPServer,
		s.openSRTServer,
		func() ([]transports.Gateway, error) { return s.openGB28181(d) },
	} {
		gateways, err := open()
		if err != nil {
			return nil, err
		}
		list = append(list, gateways...)
	}
	return list, nil
}

// openRTSPServer creates the RTSP server, if one is configured. Its Ears decode the cameras' AAC sound.
func (s *server) openRTSPServer() ([]transports.Gateway, error) {
	c := s.cfg.Cameras.RTSP
	if c.Listen == "" {
		return nil, nil
	}
	throttle := identity.NewThrottle(identity.ThrottleConfig{Now: time.Now})
	c.Realm = s.cfg.Site.Realm
	return []transports.Gateway{rtsp.NewServer(c, rtsp.Deps{
		Switch: s.video, Allow: throttle.Allow, Success: throttle.Success, May: s.directory.MayWatch, Describe: s.directory.Describe, Ears: s.aacDecoder,
		Rand: rand.Reader, Log: s.log,
		Account: func(user string) (rtsp.Account, bool) {
			a, ok := s.directory.ByUser(user)
			return rtsp.Account{User: a.User, HA1: a.HA1MD5, Unit: a.Unit}, ok
		},
	})}, nil
}

// openSRTServer creates the SRT listener, if one is configured, and a gateway for each of its streams.
func (s *server) openSRTServer() (list []transports.Gateway, err error) {
	c := s.cfg.Cameras.SRT
	if c.Listen == "" {
		return nil, nil
	}
	cfg, err := c.Config(s.cfg.Site.Number)
	if err != nil {
		return nil, err
	}
	cfg.Ears, cfg.Log = s.aacDecoder, s.log
	listener, err := srt.NewDoor(cfg, s.video)
	if err != nil {
		return nil, err
	}
	list = append(list, listener)
	for _, stream := range listener.Streams() {
		list = append(list, stream)
	}
	return list, nil
}
