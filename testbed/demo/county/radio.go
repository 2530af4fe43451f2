package county

import (
	"context"
	"embed"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/baseradio"
)

//go:embed media/*.wav
var recordings embed.FS

type radioSettings struct {
	Unit   fusion.Number
	Groups []fusion.Number
}

// patrol is the dyke patrol on the county's analogue radio. It reads back what it hears, which shows that the
// visitor's speech has really come through.
type patrol struct {
	*baseradio.Radio
	report, count baseradio.Speech
}

func newPatrol(n *node, groups ...fusion.Number) (*patrol, error) {
	report, err1 := recording("report")
	count, err2 := recording("count")
	roger, err3 := recording("roger")
	radio, err4 := baseradio.New(filepath.Join(n.dir, "radio-receives"), filepath.Join(n.dir, "radio-sends"),
		func(heard baseradio.Speech) baseradio.Speech { return slices.Concat(roger, heard) })
	n.settings.Radio = &radioSettings{inCounty(radioUnit), groups}
	return &patrol{radio, report, count}, errors.Join(err1, err2, err3, err4)
}

func recording(name string) (baseradio.Speech, error) {
	file, err := recordings.Open("media/" + name + ".wav")
	if err != nil {
		return nil, err
	}
	defer file.Close()
	sound, err := speech.ReadWAV(file)
	if err != nil {
		return nil, err
	}
	return sound.Frames(baseradio.Rate), nil
}

// reportNowAndThen talks whenever the channel has been quiet for a while, until ctx ends.
func (p *patrol) reportNowAndThen(ctx context.Context) {
	for range jobs.Every(ctx, time.Second) {
		if p.Idle(40 * time.Second) {
			p.Say(p.report)
		}
	}
}

// countAloud counts to ten three times, so that a listener would notice a gap.
func (p *patrol) countAloud() { p.Say(slices.Repeat(p.count, 3)) }
