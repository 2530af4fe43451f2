package doctor

import (
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/video"
)

// maxCameras keeps a broken network of cameras from hiding all other problems.
const maxCameras = 50

var videoFault = problem.Kind{Name: "video_fault",
	What: say("视频源“{0}”{1}", "Video source {0} {1}"),
	Why:  say("可能看不到它的画面。", "Its video may be missing."),
	Do:   say("{2}", "{2}")}

// Cameras returns a problem for each of a node's faulty cameras, however it is connected.
func Cameras(node string, faulty []video.Fault) (list []problem.Problem) {
	for _, c := range faulty[:min(len(faulty), maxCameras)] {
		f := faults[c.Flaw.String()]
		list = append(list, videoFault.Of(c.Name, f.what, f.do).At(node).From(c.Since))
	}
	return list
}
