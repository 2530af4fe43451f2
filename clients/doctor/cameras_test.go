package doctor

import (
	"regexp"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/video"
)

var english = regexp.MustCompile(`[a-z]{3}`)

func TestEachFaultyCameraIsOneProblemWithItsOwnReason(t *testing.T) {
	reasons := make(map[string]bool)
	for flaw := video.BFrames; flaw <= video.NothingComes; flaw++ {
		list := append(Cameras("a", []video.Fault{{Name: "无人机", Flaw: flaw}}),
			Gateways([]wire.GatewayState{{Name: "无人机", Kind: "srt", Fault: flaw.String()}}, wire.Kinds{})...)
		p := list[0]
		if len(list) != 1 || !strings.HasPrefix(p.What.Zh, "视频源“无人机”") || reasons[p.What.Zh] || p.Do.Zh == "" ||
			english.MatchString(p.What.Zh+p.Do.Zh) {
			t.Errorf("%s: %+v", flaw, list)
		}
		reasons[p.What.Zh] = true
	}
}

func TestACamerasChineseProblemHasNoEnglishReason(t *testing.T) {
	const why = "the camera does not answer"
	p := Gateways([]wire.GatewayState{{Name: "大坝", Kind: "rtsp", Fault: "no_answer", Why: why}}, wire.Kinds{})[0]
	if english.MatchString(p.Do.Zh) || !strings.Contains(p.Do.En, why) {
		t.Error(p.Do)
	}
}
