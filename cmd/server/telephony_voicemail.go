package server

import (
	"path/filepath"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/voicemail"
)

func (s *telephony) openVoicemail() {
	s.voicemail = voicemail.NewBox(voicemail.Deps{
		Dir: filepath.Join(s.cfg.Data, "voicemail"), Vault: s.data.Vault,
		Store: s.storeFile, Write: s.node.WriteOrHold, Log: s.log,
		LogCall: func(line state.CallRecord) {
			if _, logged := state.Find(s.node, (*state.View).Call, line.ID); !logged {
				s.callLog.Add(line)
			}
		},
	})
}
