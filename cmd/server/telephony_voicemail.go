package server

import (
	"bytes"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/voicemail"
)

// sendVoicemail posts what a telephone's user has said. If the speech can't be stored, the text still goes.
func (s *telephony) sendVoicemail(x switchboard.Voicemail) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var speech []state.Attachment
	file, err := voicemail.Encode(x.Speech)
	if file != nil && err == nil {
		var stored state.Attachment
		if stored, err = s.storeFile(ctx, voicemail.FileName, voicemail.FileType, bytes.NewReader(file)); err == nil {
			speech = append(speech, stored)
		}
	}
	if err != nil {
		s.log.Error("the speech of a voicemail is lost", "call", x.Call.String(), "error", err)
	}
	m, id := voicemail.Message(x, speech), x.Call.Derive("voicemail")
	err = s.node.WriteOrHold(ctx, command.MessagePost, id, m)
	if err != nil && x.To != state.DutyRoom(x.To) { // a number that isn't known here: its site's dispatchers know it
		m.To[0], m.Text = state.DutyRoom(x.To), "【请转 "+x.To.String()+"】"+m.Text
		err = s.node.WriteOrHold(ctx, command.MessagePost, id.Derive("duty room"), m)
	}
	if err != nil {
		s.log.Error("a voicemail isn't sent", "call", x.Call.String(), "error", err)
	}
}
