package main

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/rtsp"
	"github.com/guantong-net/guantong/transports/camera/srt"
)

// pulledCamera is a camera that we call when somebody watches it.
type pulledCamera struct {
	camera.Settings `yaml:",inline"`
	Address         string `yaml:"address"`
	Second          string `yaml:"second"`
	User            string `yaml:"user"`
	PasswordFile    string `yaml:"password_file"`
	PasswordFrom    string `yaml:"password_from"`
	Transport       string `yaml:"transport"`
	Fingerprint     string `yaml:"fingerprint"`
}

func (c camerasConfig) checkPulled() (errs []error) {
	for i, one := range c.Called {
		if err := errors.Join(one.Settings.Check(), one.check()); err != nil {
			errs = append(errs, fmt.Errorf("cameras.called[%d]: %w", i, err))
		}
	}
	return errs
}

func (c pulledCamera) check() error {
	if !strings.HasPrefix(c.Address, srtScheme) {
		return c.rtsp("").Check()
	}
	if c.Second != "" {
		return errors.New("second: only a camera that is called by RTSP has one")
	}
	s, err := c.srt("")
	if err != nil {
		return err
	}
	return s.Check()
}

func (c pulledCamera) rtsp(password string) rtsp.Config {
	return rtsp.Config{
		PullConfig: camera.PullConfig{Name: c.Name}, Address: c.Address, Second: c.Second, User: c.User, Password: password, Transport: strings.ToLower(c.Transport), Fingerprint: c.Fingerprint,
	}
}

// openPulledCameras creates the gateways to cameras that we call.
func (s *server) openPulledCameras() (list []transports.Gateway, err error) {
	for _, one := range s.cfg.Cameras.Called {
		gw, err := s.openCamera(one)
		if err != nil {
			return nil, fmt.Errorf("camera %q: %w", one.Name, err)
		}
		list = append(list, gw)
	}
	return list, nil
}

func (s *server) openCamera(one pulledCamera) (*camera.Pull, error) {
	password, err := transports.PasswordBy(one.PasswordFile, one.PasswordFrom)
	if err != nil {
		return nil, err
	}
	info := one.Info(s.cfg.Site.Number, video.Fixed)
	if strings.HasPrefix(one.Address, srtScheme) {
		c, err := one.srt(password)
		if err != nil {
			return nil, err
		}
		c.Info, c.Log, c.Ears = info, s.log, s.aacDecoder
		return srt.New(c, s.video)
	}
	c := one.rtsp(password)
	c.Info, c.Log, c.Ears = info, s.log, s.aacDecoder
	return rtsp.New(c, s.video)
}

const srtScheme = "srt://"

// srt returns the configuration of a camera that we call by SRT. Its user is the stream ID, its password the
// passphrase.
func (c pulledCamera) srt(passphrase string) (srt.Config, error) {
	u, err := url.Parse(c.Address)
	if err != nil || u.RawQuery != "" || strings.Trim(u.Path, "/") != "" {
		return srt.Config{}, fmt.Errorf("address: %q is not srt://host:port; its stream ID is given as user, its passphrase by password_file", c.Address)
	}
	return srt.Config{PullConfig: camera.PullConfig{Name: c.Name}, Address: u.Host, Stream: c.User, Passphrase: passphrase}, nil
}
