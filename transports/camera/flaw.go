package camera

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
)

// TroubleOf describes a flaw, which isn't video.NoFlaw.
func TroubleOf(f video.Flaw) *Trouble {
	why := "what it sends cannot be read as pictures. Set it to H.264"
	switch f {
	case video.BFrames:
		why = "it sends B-frames, which browsers can't play smoothly. Switch them off at the encoder"
	case video.NoIDR:
		why = "it sends no IDR pictures: it can be recorded and played by HLS, but browsers can't begin to show it. " +
			"Switch intra refresh and open GOP off"
	case video.NoStart:
		why = "it sends, but no key frame: nobody can begin to watch. Set its key frame interval to 2 s"
	case video.OtherCodec:
		why = "it announces one codec and sends another. Set it to H.264, and restart it"
	case video.BadCodec:
		return BadCodec("something that can't be shown")
	case video.OnlySound:
		why = "it sends only sound. Switch its video on"
	case video.Stopped:
		why = "its pictures have stopped, and its sound goes on. Check its camera and the cable to the encoder"
	case video.NothingComes:
		why = "nothing comes from it. Check the camera and its network"
	}
	return &Trouble{Fault: f.String(), Why: why}
}

// BadCodec describes a stream in a codec that we don't support.
func BadCodec(name string) *Trouble {
	return &Trouble{Fault: transports.FaultBadCodec, Why: "it codes as " + name + "; set it to H.264"}
}

// ShowFlaw gives the gateway of one camera the flaw of its source, unless it has another fault. It doesn't work
// if nothing can be shown.
func ShowFlaw(st *transports.GatewayState, source *video.Source) {
	flaw, since := source.Flaw()
	if st.Fault != "" || flaw == video.NoFlaw {
		return
	}
	t := TroubleOf(flaw)
	st.Fault, st.Why = t.Fault, t.Why
	if flaw.Fatal() {
		st.Up, st.Since = false, since
	}
}

// flawIn returns the flaw that an error stands for, if any.
func flawIn(err error) video.Flaw {
	if t, ok := errors.AsType[*Trouble](err); ok {
		return video.FlawNamed(t.Fault)
	}
	return video.NoFlaw
}

// NoteEnd logs why a sender's stream has ended or was refused, and tells the switch if that is a flaw. source is its
// last description. It returns the reason, which is the source's flaw if the door knows no better one.
func NoteEnd(sw *video.Switch, log *slog.Logger, source video.Info, from net.Addr, why error) error {
	if flawIn(why) == video.NoFlaw && source.Flaw.Fatal() {
		why = TroubleOf(source.Flaw)
	}
	level := slog.LevelInfo
	if flaw := flawIn(why); flaw != video.NoFlaw {
		level = slog.LevelWarn
		sw.NoteEnd(source, flaw)
	}
	cmp.Or(log, slog.New(slog.DiscardHandler)).LogAttrs(context.Background(), level, "a video stream has ended",
		slog.String("source", source.Name), slog.Any("from", from), slog.Any("why", why))
	return why
}
