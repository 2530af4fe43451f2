package video

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Times of steering.
const (
	HoldFor = 8 * time.Second // how long a camera stays reserved for the last user who steered it
	// A movement ends after this long without a repetition, since the user may be gone.
	LetGo = 2500 * time.Millisecond

	refusalWait = time.Second / 2 // how long to wait for a refusal, which also delays the next command
)

// reservation says who steers a camera.
type reservation struct {
	by           string
	last         time.Time     // time of the last command
	moveDuration time.Duration // how long the movement may last from then on; 0: no movement
}

var (
	errOffline     = fusion.E(fusion.CutOff, "source_offline", "the source has no pictures now")
	errNoAnswer    = fusion.E(fusion.CutOff, "camera_silent", "the camera did not answer")
	errUnsupported = fusion.E(fusion.BadRequest, "camera_cannot", "this source cannot do that")
)

// Steer steers the camera for c.By, for whom it stays reserved until HoldFor after the last command. began
// says that it was free before. A movement lasts until the next command, and at most c.Lasts, so repeat it
// every second. Steer waits a moment for a refusal. An Origin must not call it.
func (s *Source) Steer(c Steer) (began bool, err error) {
	done := make(chan error, 1)
	began, err = s.Point(c, func(err error) {
		select {
		case done <- err:
		default: // an answer is already there
		}
	})
	if err != nil {
		return began, err
	}
	timeout := time.NewTimer(refusalWait)
	defer timeout.Stop()
	select {
	case err = <-done:
	case <-timeout.C:
	}
	return began, err
}

// Point is Steer without the wait. The callback gets the camera's answer, unless Point returns an error.
func (s *Source) Point(c Steer, callback func(error)) (began bool, err error) {
	if c.By == "" {
		return false, fusion.E(fusion.BadRequest, "steered_by_nobody", "a command to a camera says whose it is")
	}
	camera, can := s.origin.(Steerer)
	now := s.now()
	s.mu.Lock()
	switch holder := s.holder(); {
	case !can || s.info.Powers&Steers == 0:
		err = errUnsupported
	case s.removed || !s.info.Online:
		err = errOffline
	case holder != "" && holder != c.By:
		err = fusion.E(fusion.Busy, "steered_by_another", "%s", holder)
	}
	if err != nil {
		s.mu.Unlock()
		return false, err
	}
	began = s.reservation.by == ""
	s.reservation = reservation{by: c.By, last: now}
	if c.Preset == 0 && (c.Pan != 0 || c.Tilt != 0 || c.Zoom != 0) {
		s.reservation.moveDuration = cmp.Or(c.Lasts, LetGo)
	}
	s.pendingCalls = append(s.pendingCalls, func() { camera.Steer(c, callback) })
	s.unlock()
	if began {
		s.videoSwitch.changed()
	}
	return began, nil
}

// holder returns who steers the camera: as the camera's own node reports it, or else as known here.
func (s *Source) holder() string { return cmp.Or(s.info.SteeredBy, s.reservation.by) }

// expireSteering ends a movement that is no longer repeated, and the reservation some time later.
func (s *Source) expireSteering(now time.Time) {
	if s.reservation.by == "" {
		return
	}
	idle := now.Sub(s.reservation.last)
	if s.reservation.moveDuration > 0 && idle >= s.reservation.moveDuration {
		s.reservation.moveDuration = 0
		if camera, ok := s.origin.(Steerer); ok {
			stop := Steer{By: s.reservation.by}
			// If the camera can't be reached, it can't be stopped either.
			s.pendingCalls = append(s.pendingCalls, func() { camera.Steer(stop, func(error) {}) })
		}
	}
	if idle >= max(HoldFor, s.reservation.moveDuration) {
		s.reservation = reservation{}
		s.pendingCalls = append(s.pendingCalls, s.videoSwitch.changed)
	}
}

// Presets returns the positions that the camera has stored. An Origin must not call it.
func (s *Source) Presets() ([]Preset, error) {
	camera, can := s.origin.(Steerer)
	if !can || s.Info().Powers&Steers == 0 {
		return nil, errUnsupported
	}
	return await(context.Background(), s, func(callback func([]Preset, error)) { callback(camera.Presets(), nil) })
}

// Recordings lists what the device itself has recorded in a period. It waits for the device until ctx ends.
// An Origin must not call it.
func (s *Source) Recordings(ctx context.Context, from, to time.Time) ([]Clip, error) {
	a, err := s.archive()
	if err != nil {
		return nil, err
	}
	return await(ctx, s, func(callback func([]Clip, error)) { a.Recordings(from, to, callback) })
}

// Replay makes a source that plays a clip, and returns its ID. It waits for the device until ctx ends. An
// Origin must not call it.
func (s *Source) Replay(ctx context.Context, c Clip) (fusion.ID, error) {
	a, err := s.archive()
	if err != nil {
		return fusion.ID{}, err
	}
	return await(ctx, s, func(callback func(fusion.ID, error)) { a.Replay(c, callback) })
}

// Play sets a replay's speed and, if at isn't negative, its position (Player). An Origin must not call it.
func (s *Source) Play(speed float64, at time.Duration) error {
	p, can := s.origin.(Player)
	if !can {
		return errUnsupported
	}
	_, err := await(context.Background(), s, func(callback func(struct{}, error)) { callback(struct{}{}, p.Play(speed, at)) })
	return err
}

func (s *Source) archive() (Archive, error) {
	a, can := s.origin.(Archive)
	info := s.Info()
	switch {
	case !can || info.Powers&Records == 0:
		return nil, errUnsupported
	case !info.Online:
		return nil, errOffline
	}
	return a, nil
}

// await calls f in turn with the origin's other calls, and waits for its answer.
func await[T any](ctx context.Context, s *Source, f func(callback func(T, error))) (T, error) {
	type answer struct {
		value T
		err   error
	}
	got := make(chan answer, 1)
	s.mu.Lock()
	s.pendingCalls = append(s.pendingCalls, func() {
		f(func(v T, err error) {
			select {
			case got <- answer{v, err}:
			default: // an answer is already there
			}
		})
	})
	s.unlock()
	select {
	case a := <-got:
		return a.value, a.err
	case <-ctx.Done():
		var none T
		return none, errNoAnswer
	}
}
