package camera

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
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
	case video.NothingComes:
		why = "nothing comes from it. Check the camera and its network"
	}
	return &Trouble{Fault: f.String(), Why: why}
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

// ShowFlaws gives a gateway of many cameras the worst flaw of its sources, unless it has another fault. It names
// the sources.
func ShowFlaws(st *transports.GatewayState, sources ...*video.Source) {
	if st.Fault != "" || !st.Up {
		return
	}
	worst, names := video.NoFlaw, []string(nil)
	for _, src := range sources {
		flaw, _ := src.Flaw()
		if flaw > worst {
			worst, names = flaw, nil
		}
		if flaw == worst && flaw != video.NoFlaw {
			names = append(names, src.Info().Name)
		}
	}
	if worst != video.NoFlaw {
		showTrouble(st, TroubleOf(worst), names...)
	}
}

func showTrouble(st *transports.GatewayState, t *Trouble, names ...string) {
	slices.Sort(names)
	const maxNames = 200 // octets
	list := fusion.Shorten(strings.Join(names, ", "), maxNames)
	st.Fault, st.Why = t.Fault, t.Error()+" ("+list+")"
	st.Facts = append(st.Facts, transports.Fact{Name: "flawed", Value: list})
}
