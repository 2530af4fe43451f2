package onesite

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestABrokenRecordingCoversNothing(t *testing.T) {
	whole, broken := fusion.ID{1}, fusion.ID{2}
	r := func(id fusion.ID, from, to int64) wire.VideoRecording {
		return wire.VideoRecording{Source: id, From: state.Millis(from * 1000), To: state.Millis(to * 1000)}
	}
	list := []wire.VideoRecording{r(broken, 90, 130), r(broken, 131, 250), r(whole, 95, 200), r(whole, 95, 200)}
	if got := covering(list, time.Unix(100, 0), time.Unix(160, 0)); len(got) != 1 || got[0].Source != whole {
		t.Errorf("%+v", got)
	}
}
