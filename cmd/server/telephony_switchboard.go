package server

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

func (s *telephony) openSwitchboard() {
	s.callLog = switchboard.NewLog(s.node, newID, s.log)
	s.openTies()
	s.openVoicemail()
	c := s.cfg.Desk.Config
	c.PickUp = string(s.cfg.Telephone.PickUp)
	s.switchboard = switchboard.New(c, switchboard.Deps{
		Talks: s.speech.talks, Dialler: dialler{s}, Directory: s.people.directory, Fence: s.people.directory,
		Lines:    s.trunkLines,
		Dialling: func() { s.lineBudget.Share() },
		OnPhone:  func(unit fusion.Number) bool { return s.people.presence.There(unit, presence.Mobile) },
		Log:      s.log, NewID: newID, Record: s.callLog.Add, TakeUp: s.takeUpLine,
		Abandoned: s.help.emergencyCallAbandoned, Ties: s.ties, Voicemail: s.voicemail.Record,
	})
}

// keepOpenCalls saves the calls that may be calls for help, so that they are logged even after a crash.
func (s *telephony) keepOpenCalls(ctx context.Context) error {
	file := sealed.JSON[[]switchboard.Call]{Vault: s.data.Vault, Name: filepath.Join(s.cfg.Data, "open-calls.json")}
	s.switchboard.KeepOpenCalls(ctx, file, func(id fusion.ID) bool {
		_, live := s.calls.Call(id)
		_, logged := state.Find(s.node, (*state.View).Call, id)
		return live || logged
	})
	return nil
}

// callToConference admits a person of this site to a conference that another site called them to, and rings
// their telephone unless they are at a console.
func (s *telephony) callToConference(ctx context.Context, conf state.Conference, attendee state.Attendee) error {
	if _, err := s.people.directory.Membership(attendee.Unit, conf.Group); err != nil {
		if err := s.node.Write(ctx, command.MemberSet, newID(),
			state.Member{Group: conf.Group, Unit: attendee.Unit, Talk: true}); err != nil {
			return err
		}
	}
	if s.people.presence.There(attendee.Unit, "console") {
		return nil
	}
	// The call's ID is deterministic, so that a new leader doesn't place a second call. Rings is the time
	// at which the other site called the person.
	sum := sha256.Sum256(fmt.Appendf(nil, "summoned\x00%s\x00%s\x00%d", conf.ID, attendee.Who, attendee.Rings))
	_, err := s.calls.Place(switchboard.User{Name: "system", Unit: conf.Chair},
		switchboard.CallRequest{ID: fusion.ID(sum[:16]), To: attendee.Unit, Group: conf.Group})
	return err
}
