package gbcamera

import (
	"context"
	_ "embed" // the scenarios
	"fmt"
	"syscall"

	"github.com/guantong-net/guantong/testbed/peer"
)

var (
	//go:embed sipp-speaks.xml
	sippSpeaks string
	//go:embed sipp-answers.xml
	sippAnswers string
)

// Sipp is a camera played by sipp, so that its SIP is independent of our libraries. A Device uses the same
// SIP parser as the server. It has no pictures.
type Sipp struct {
	responder *peer.Process
}

// StartSipp has sipp register a camera, send a keep-alive and raise an alarm. Then the camera answers
// requests until End. Any deviation from the scenario is an error.
func StartSipp(ctx context.Context, dir string, cfg Config) (*Sipp, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	s := peer.Sipp{
		Target: cfg.Server, Port: ports[0], User: cfg.ID, AuthUser: cfg.ID, Password: cfg.Password,
		Keys: map[string]string{"platform": cfg.Platform, "domain": cfg.Platform[:domainDigits]},
	}
	sender, err := s.Start(ctx, dir, sippSpeaks)
	if err != nil {
		return nil, err
	}
	if err := sender.Err(); err != nil { // waits until sipp has ended
		return nil, fmt.Errorf("gbcamera: sipp: %w: %s", err, sender.Log().Tail(2000))
	}
	s.Calls = 1000
	responder, err := s.Start(ctx, dir, sippAnswers)
	return &Sipp{responder}, err
}

// End lets the camera complete its open calls, and returns an error if anything deviated from the scenario.
func (s *Sipp) End() error {
	if err := s.responder.Signal(syscall.SIGUSR1); err != nil {
		return err
	}
	if err := s.responder.Err(); err != nil {
		return fmt.Errorf("gbcamera: sipp: %w: %s", err, s.responder.Log().Tail(4000))
	}
	return nil
}
