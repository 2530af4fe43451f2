package checkup

import (
	"context"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/radio"
)

const (
	textWaits  = 4 // a text and its report may take so many times Settings.Wait
	staleAfter = 7 * 24 * time.Hour
	minuteForm = "2006-01-02 15:04"
)

// CallFinding judges a test call. Only the key proves it, since a mailbox or an announcement answers too.
func CallFinding(kind string, outcome notify.Outcome, err error) Finding {
	switch {
	case fusion.ReasonOf(err) == "not_registered":
		return Finding{Cause: notRegistered}
	case fusion.FaultOf(err) == fusion.Busy, outcome == notify.Busy:
		return Finding{Cause: InUse}
	case err != nil:
		return Finding{callFailed, fusion.DetailOf(err)}
	case outcome == notify.Confirmed:
		return Finding{Cause: keyPressed}
	case outcome != notify.NoAnswer:
		return Finding{Cause: noKey}
	case kind == DutyPhone:
		return Finding{Cause: deskUnanswered}
	}
	return Finding{Cause: mobileUnanswered}
}

// TextAddress returns the number to which a gateway sends its test, or "".
func (s Settings) TextAddress(t notify.Texter) string {
	number, _ := t.Address(notify.Person{Mobiles: []string{s.Mobile}}, "")
	for _, unit := range s.Handsets {
		if number == "" {
			number, _ = t.Address(notify.Person{Unit: unit}, "")
		}
	}
	return number
}

// TestText returns the text that tests a gateway of a node.
func TestText(gateway, node string, id fusion.ID, to string, expires time.Time) notify.Text {
	return notify.Text{ID: id, To: to, Level: fusion.Routine, Expires: expires, Purpose: notify.ForCheckup,
		Text: "汛前检查测试，无需回复。" + fusion.Shorten(gateway+" "+node, 48)}
}

// SendText sends a test through a gateway of a node, and waits for the network's delivery report.
func (s Settings) SendText(ctx context.Context, t notify.Texter, node string, id fusion.ID) Finding {
	to := s.TextAddress(t)
	if to == "" {
		return Finding{Cause: NoNumber}
	}
	ctx, cancel := context.WithTimeout(ctx, textWaits*s.Wait)
	defer cancel()
	expires, _ := ctx.Deadline()
	report := make(chan bool, 1)
	text := TestText(t.Name(), node, id, to, expires)
	text.Delivered = func(ok bool) { report <- ok }
	if err := t.Send(ctx, text); err != nil {
		detail := strings.ReplaceAll(fusion.DetailOf(err), to, "…")
		serviceFailed := fusion.ReasonOf(err) == "peer_busy" // such as HTTP status 500
		if fusion.FaultOf(err) == fusion.Busy && !serviceFailed {
			return Finding{InUse, detail}
		}
		return Finding{textRefused, detail}
	}
	select {
	case ok := <-report:
		if ok {
			return Finding{Cause: delivered}
		}
		return Finding{Cause: undelivered}
	case <-ctx.Done():
		return Finding{Cause: noReport}
	}
}

// CallRadio asks for an answer on a channel, and waits until somebody talks there.
func (s Settings) CallRadio(ctx context.Context, channel func() radio.State,
	speak func(context.Context, fusion.Number) error) Finding {
	before := channel()
	if !before.Up || len(before.Groups) == 0 {
		return Finding{Cause: DeviceDown}
	}
	if err := speak(ctx, before.Groups[0]); err != nil {
		return Finding{notOnAir, fusion.DetailOf(err)}
	}
	asked := channel()
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	for range jobs.NowAndEvery(ctx, watchEvery) {
		switch now := channel(); {
		case now.Sent == before.Sent && now.Failed > before.Failed:
			return Finding{Cause: notKeyed}
		case now.Sent == before.Sent:
			asked = now // speech before our own is no answer
		case now.Bursts > asked.Bursts:
			return Finding{radioAnswered, now.Heard}
		}
	}
	if channel().Sent == before.Sent {
		return Finding{Cause: notOnAir}
	}
	return Finding{Cause: radioSilent}
}

// BackupProbe rehearses the last backup.
func BackupProbe(t Thing, rehearse func(context.Context) (made time.Time, err error)) Probe {
	return Probe{t, func(ctx context.Context) Finding {
		made, err := rehearse(ctx)
		when := made.In(fusion.Beijing()).Format(minuteForm)
		switch {
		case err != nil:
			return Finding{notRestored, fusion.DetailOf(err)}
		case time.Since(made) > staleAfter:
			return Finding{backupStale, when}
		}
		return Finding{restored, when}
	}}
}
