package switchboard

import "github.com/guantong-net/guantong/fusion"

// VideoState says whether a call's far end sends a picture, or why the call has sound alone.
type VideoState string

// The states of a call's video.
const (
	NoVideo       VideoState = ""         // neither end has asked for video
	VideoOffered  VideoState = "offered"  // one end has asked for it, and has no answer yet
	VideoWaiting  VideoState = "waiting"  // it is agreed, but no picture comes that can be shown
	VideoOn       VideoState = "on"       // the far end's pictures come
	VideoRefused  VideoState = "refused"  // the far end has no H.264, or wants no video
	VideoInsecure VideoState = "insecure" // the far end doesn't encrypt its video as it does its sound
	VideoNoRoom   VideoState = "no_room"  // this node has too many video calls
	VideoLost     VideoState = "lost"     // it ended with the node that had the call before
)

// Agreed reports whether pictures can pass.
func (s VideoState) Agreed() bool { return s == VideoWaiting || s == VideoOn }

// Video is a call's video, as its line reports it.
type Video struct {
	State  VideoState
	Source fusion.ID `json:",omitzero"` // the far end's picture in the video switch
	Shown  fusion.ID `json:",omitzero"` // the source that a dispatcher has chosen for the far end
	// Sending is the step at which Shown is sent (video.Shown.Name), or the reason why it isn't.
	Sending string `json:",omitempty"`
	// Exceeds says that Shown needs more of H.264 than the far end has announced, so it may stay black there.
	Exceeds bool `json:",omitempty"`
}

// VideoPlan is what a line should do about video.
type VideoPlan struct {
	Allowed bool          // it may accept the far end's video
	Live    bool          // somebody has taken the call, so the far end's picture is a source
	Call    fusion.ID     // the call that its recording belongs to
	Name    string        // that source's name
	Group   fusion.Number // the group that may watch it besides dispatchers, or 0
	Show    fusion.ID     // the source to send; zero: none
	Held    bool          // the call is on hold, so nothing is sent
}

// VideoLine is a Line that can carry video. It calls Switchboard.VideoChanged when its Video changes. Its methods
// don't block or call the switchboard.
type VideoLine interface {
	Line
	PlanVideo(VideoPlan)
	Video() Video
}

// Show sends a source to the far end of a video call, in place of the one before. Zero sends none.
func (s *Switchboard) Show(id, source fusion.ID) error {
	return s.withCall(id, func(c *liveCall) error {
		if !source.IsZero() && !(c.Video.State.Agreed() && c.isTaken()) {
			return fusion.E(fusion.Conflict, "call_without_video", "the call has no video")
		}
		c.Video.Shown = source
		s.publish(c)
		return nil
	})
}

// VideoChanged says that a line's Video has changed.
func (s *Switchboard) VideoChanged(line Line) {
	s.locked(func() {
		if p := s.lines[line]; p != nil && !p.call.pickup {
			s.publish(p.call)
		}
	})
}

// isTaken reports whether the call is with a console or in a group.
func (c *liveCall) isTaken() bool {
	return c.Status == StatusAnswered || c.Status == StatusHeld || c.Status == StatusInGroup
}

// allowsVideo reports whether the call is for a console or a group. A call between two telephones has no video:
// dispatchers would see it, and the two people wouldn't.
func (c *liveCall) allowsVideo() bool {
	twoLines := c.calling != nil && c.called != nil
	return !twoLines && c.robot == nil && c.voicemail == nil && c.emergency == nil
}

// pictureName names the far end's picture. An outside number says little without its trunk.
func (s *Switchboard) pictureName(p *party) string {
	name := s.callOptions(p).Name
	if trunk := p.line.Caller().Trunk; trunk != "" {
		return name + " · " + trunk
	}
	return name
}

// planVideo tells a call's line what to do about video, and notes what the line reports.
func (s *Switchboard) planVideo(c *liveCall) {
	far, reported := s.farLine(c), Video{}
	for _, p := range c.parties() {
		line, ok := p.line.(VideoLine)
		if !ok {
			continue
		}
		if p != far || !c.allowsVideo() {
			line.PlanVideo(VideoPlan{})
			continue
		}
		plan := VideoPlan{Allowed: true, Live: c.isTaken(), Name: s.pictureName(p), Show: c.Video.Shown,
			Held: c.Status == StatusHeld, Call: c.ID}
		if c.Status == StatusInGroup {
			plan.Group = c.Group
		}
		line.PlanVideo(plan)
		reported = line.Video()
	}
	switch before := c.Video.State; {
	case !c.allowsVideo():
		c.Video = Video{}
	case reported.State != NoVideo:
		c.Video = reported
	case before == NoVideo || !c.isTaken():
	case before == VideoOffered: // the call has reached a line without video, or a console
		c.Video = Video{State: VideoRefused}
	case before.Agreed():
		c.Video = Video{State: VideoLost}
	}
}
