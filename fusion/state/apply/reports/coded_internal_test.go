package reports

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

func TestTheDutyLogTellsOfPhotosForWhichAReportHasNoRoom(t *testing.T) {
	c := &apply.Change{Overlay: kv.NewOverlay(kv.NewMemory())}
	var r state.Report
	for i := range state.MaxFiles {
		r.Form.Photos = append(r.Form.Photos, state.Attachment{Hash: fmt.Sprint(i)})
	}
	addCodedPhotos(c, r, state.Message{Attachments: []state.Attachment{{Hash: "further"}}})
	if log := kv.List[state.Entry](c, table.Entry.Key()); len(log) != 1 || !strings.Contains(log[0].Text, "其余照片") {
		t.Errorf("the duty log has %+v", log)
	}
}
