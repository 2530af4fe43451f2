package shortwave

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	setUpAgainAfter = 10 * time.Second
	// VARA and Mercury send IAMALIVE each minute. A modem that is set to do so less often is asked.
	askForLifeAfter = 75 * time.Second
	hungAfter       = 2 * time.Minute
)

var errHung = errors.New("the modem has stopped answering")

// setUp returns when the modem has taken our call sign and listens.
func (m *modem) setUp(ctx context.Context) error {
	for ctx.Err() == nil {
		// Without this VARA takes the other stations for Winlink mail servers. Other modems may refuse it.
		if _, err := m.ask(ctx, "P2P SESSION"); err != nil {
			return err
		}
		switch answer, err := m.ask(ctx, "MYCALL "+m.radio.cfg.Call); {
		case err != nil:
			return err
		case answer == "OK":
			m.radio.trouble.Store(nil)
			return m.listen(ctx)
		case answer == "WRONG":
			m.radio.reportRefusedCallSign()
		case ctx.Err() == nil:
			m.radio.reportSilence()
		}
		jobs.Pause(ctx, setUpAgainAfter)
	}
	return ctx.Err()
}

func (m *modem) listen(ctx context.Context) error {
	if m.radio.cfg.Nets != nil { // Mercury reports a busy frequency only on request, and VARA always
		if _, err := m.ask(ctx, "BUSYDETECT ON"); err != nil {
			return err
		}
	}
	_, err := m.ask(ctx, "LISTEN ON")
	return err
}

// ask returns OK, WRONG or nothing. An answer doesn't name its command, so it must be read before the next one.
func (m *modem) ask(ctx context.Context, command string) (answer string, err error) {
	m.updateState(func() { m.answer = "" })
	if err := m.sendCommand(command); err != nil {
		return "", err
	}
	m.wait(ctx, answerWithin, func() bool { answer = m.answer; return answer != "" })
	return answer, nil
}

// watchdog closes the command port of a modem that has hung with its ports open.
type watchdog struct {
	ask, giveUp *time.Timer
	fired       atomic.Bool
}

func (m *modem) startWatchdog() *watchdog {
	w := new(watchdog)
	w.ask = time.AfterFunc(askForLifeAfter, func() { _ = m.sendCommand("VERSION") }) // any answer will do
	w.giveUp = time.AfterFunc(hungAfter, func() {
		w.fired.Store(true)
		m.radio.reportSilence()
		_ = m.commands.Close() // its reader ends the session
	})
	return w
}

func (w *watchdog) feed() {
	w.ask.Reset(askForLifeAfter)
	w.giveUp.Reset(hungAfter)
}

func (w *watchdog) stop() {
	w.ask.Stop()
	w.giveUp.Stop()
}
