package server

import (
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify/spoken"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/warnings/tts"
)

// newWarningVoice returns a usable voice even with an error.
func (s *warningDesk) newWarningVoice() (*spoken.Voice, error) {
	out := s.cfg.WarningsOut
	deps := spoken.VoiceDeps{Program: out.Speech, BetterWait: out.Voice.Wait, Open: s.storage.library().Open,
		Log: s.log}
	var serviceErr error
	if len(out.Voice.Program) > 0 {
		deps.Better = spoken.Program(out.Voice.Program)
	} else if out.Voice.Service.URL != "" {
		if service, err := tts.New(out.Voice.Service); err != nil {
			serviceErr = fmt.Errorf("warnings_out.voice: %w", err)
		} else {
			deps.Better = service.Read
		}
	}
	voice, err := spoken.NewVoice(deps)
	return voice, errors.Join(serviceErr, err)
}

var voiceFailed = problem.Kind{
	Name: "voice_failed",
	What: problem.Say("外接语音不能用：{1}", "The better voice doesn't work: {1}"),
	Why: problem.Say("电话和播报改用默认语音（如已安装），较难听懂。",
		"Calls and announcements use the default voice if it is installed, and that is harder to understand."),
	Do: problem.Say("检查 warnings_out.voice 的程序或服务，再到该节点的“发布预警”里按“试听”。",
		"Check the program or service of warnings_out.voice. Then press Listen in the warning form at that node."),
}

func (s *warningDesk) voiceProblems() []problem.Problem {
	err := s.gateways.voice.BetterFault()
	if program := s.cfg.WarningsOut.Voice.Program; err == nil && len(program) > 0 {
		err = spoken.CheckProgram(program)
	}
	if err == nil {
		return nil
	}
	return []problem.Problem{voiceFailed.Of("voice", err).At(s.cfg.Node)}
}

// watchSpeech logs a speech program that is missing at the start, and shows it among the gateways.
func (s *warningDesk) watchSpeech(voice *spoken.Voice) {
	if voice.Check() == nil {
		return
	}
	s.log.Warn("warnings can't be read out: "+config.WithoutSpeech, "error", voice.Check())
	if !s.cfg.ExpectPrograms {
		return
	}
	const name = "语音合成" // "speech synthesis"
	s.equipment.gateways.AddShown(name, " (speech)", func() transports.GatewayState {
		const noSignalMeter = -1
		g := transports.GatewayState{Name: name, Kind: "speech", Up: true, Bars: noSignalMeter}
		if err := voice.Check(); err != nil {
			g.Up, g.Fault, g.Why = false, transports.FaultUnplugged, err.Error()+": "+config.WithoutSpeech
		}
		return g
	})
}
