package spoken

import (
	"embed"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

//go:generate sh prompts/make.sh

//go:embed prompts/*.g722
var promptFiles embed.FS

// prompt returns some words. It decodes them at the first call: decoding all would delay the server's start.
type prompt func() []int16

// prompts are built in, so that recordings work without a speech program.
type prompts struct {
	exercise  prompt // 这是演练 (this is an exercise)
	keys      prompt // 确认收到请按一，再听一遍请按二 (press 1 to confirm, 2 to repeat)
	confirmed prompt // 已确认，谢谢 (confirmed, thank you)
	unspoken  prompt // 这里是应急值班室…: replaces a text that can't be read out
	testCall  prompt // 这是应急值班室的汛前检查…: this is a test of the line
	testRadio prompt // 汛前检查，电台测试，听到请回答 (radio check, please answer)

	// The keys for answers, the request for a number, and the answers as they are read back.
	menu, number, atPost, away, help prompt
}

func loadPrompts() (p prompts, err error) {
	files := map[string]*prompt{"exercise": &p.exercise, "keys": &p.keys, "confirmed": &p.confirmed,
		"unspoken": &p.unspoken, "test_call": &p.testCall, "test_radio": &p.testRadio,
		"menu": &p.menu, "number": &p.number, "at_post": &p.atPost, "away": &p.away, "help": &p.help}
	for name, field := range files {
		data, readErr := promptFiles.ReadFile("prompts/" + name + ".g722")
		decoder, codecErr := codec.NewDecoder(codec.G722)
		if err := errors.Join(readErr, codecErr); err != nil {
			return p, err
		}
		*field = sync.OnceValue(func() (pcm []int16) {
			for frame := range slices.Chunk(data, codec.FrameSamples/2) {
				pcm, _ = decoder.Decode(pcm, frame) // any octets are valid G.722
			}
			return pcm
		})
	}
	return p, nil
}

// ExerciseMark returns the words 这是演练 (this is an exercise) at codec.PCMRate.
func ExerciseMark() ([]int16, error) {
	p, err := loadPrompts()
	if err != nil {
		return nil, err
	}
	return p.exercise(), nil
}

func samples(d time.Duration) int { return int(d * codec.PCMRate / time.Second) }

func silence(d time.Duration) []int16 { return make([]int16, samples(d)) }

// chime comes before the speech. It gives people time to listen, and radios time to key up.
func chime() []int16 {
	const level = -12 // dBm0
	pcm := silence(1200 * time.Millisecond)
	tone.NewGenerator(tone.Pattern{Parts: []tone.Part{
		{Hz: [2]float64{523}, Level: level, For: 300 * time.Millisecond},
		{Hz: [2]float64{659}, Level: level, For: 300 * time.Millisecond},
		{Hz: [2]float64{1047}, Level: level, For: 300 * time.Millisecond},
	}}).Read(pcm)
	return pcm
}
