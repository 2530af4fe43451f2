package main

import (
	"github.com/guantong-net/guantong/fusion/notify/spoken"
	"github.com/guantong-net/guantong/transports"
)

const withoutSpeech = "calls play a built-in sentence instead of the warning, and nothing is announced in groups, " +
	"unless a dispatcher records it; install espeak-ng, or set warnings_out.speech"

// notes returns what config check says about settings that work, but not fully.
func (out warningsOut) notes() []string {
	if err := spoken.CheckProgram(out.Speech); err != nil {
		return []string{"warning: " + err.Error() + ": " + withoutSpeech}
	}
	return nil
}

// watchSpeech logs a speech program that is missing at the start, and shows it among the gateways.
func (s *server) watchSpeech(voice *spoken.Voice) {
	if voice.Check() == nil {
		return
	}
	s.log.Warn("warnings can't be read out: "+withoutSpeech, "error", voice.Check())
	if !s.cfg.ExpectPrograms {
		return
	}
	const name = "语音合成" // "speech synthesis"
	s.gateways.AddShown(name, " (speech)", func() transports.GatewayState {
		const noSignalMeter = -1
		g := transports.GatewayState{Name: name, Kind: "speech", Up: true, Bars: noSignalMeter}
		if err := voice.Check(); err != nil {
			g.Up, g.Fault, g.Why = false, transports.FaultUnplugged, err.Error()+": "+withoutSpeech
		}
		return g
	})
}
