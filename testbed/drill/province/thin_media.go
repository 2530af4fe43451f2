package province

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/program"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// thinMedia is the scene in which a township sends photos and a voice note by a card of 229 octets.
type thinMedia struct {
	*thinTree
	photos string // a folder; empty: a drawn picture
}

const (
	noteSeconds = 10
	// minMediaPeriod lets a sketch be made before the card's next slot, as it is at the real rate.
	minMediaPeriod = 4 * time.Second
)

func (t thinMedia) play(ctx context.Context) error {
	t.card = peer.OrdinaryBeidouCard(0)
	t.card.Period = t.period
	devices, err := t.cards(ctx, thinCounty, darkTownship)
	if err == nil {
		err = t.start(ctx, "media", shapeOf(1, 1, 3), darkTownship, devices)
	}
	if err != nil {
		return err
	}
	return harness.InTurn(ctx, t.cutFibre, t.sendPhotos, t.sendVoiceNote, t.wordsOvertake, t.fetchOriginals)
}

// post sends a file to all sites, as a phone does.
func (t thinMedia) post(ctx context.Context, name, mediaType string, file []byte) (state.Attachment, error) {
	at := t.nodes[darkTownship].Admin()
	a, err := delivery.Upload(ctx, at, name, mediaType, file)
	if err != nil {
		return state.Attachment{}, err
	}
	request := wire.MessageRequest{To: []fusion.Number{everybody}, Precedence: fusion.Routine, Attachments: []state.Attachment{*a}}
	return *a, at.Call(ctx, http.MethodPost, "/messages", request, nil)
}

func (t thinMedia) awaitSketch(ctx context.Context, at fusion.Site, a state.Attachment) error {
	return awaitAt(ctx, t.thinTree, at, "/contents", func(x state.Content) bool {
		return x.Hash == a.Hash && x.Sketch != nil && x.Sketch.State == state.SketchHere
	})
}

// cross returns a file's sketch as the city shows it, and the township's short messages until the county had it.
func (t thinMedia) cross(ctx context.Context, name, mediaType string, file []byte) (shown []byte, messages float64, _ error) {
	began := time.Now()
	a, err := t.post(ctx, name, mediaType, file)
	if err != nil {
		return nil, 0, err
	}
	if err := cmp.Or(t.awaitSketch(ctx, thinCounty, a), t.awaitSketch(ctx, thinCity, a)); err != nil {
		return nil, 0, fmt.Errorf("%s: %w", name, err)
	}
	messages = t.sent(darkTownship, began)
	shown, err = t.nodes[thinCity].Admin().Raw(ctx, http.MethodGet, "/api/v1/files/"+a.Hash+"/sketch", nil, nil)
	return shown, messages, cmp.Or(err, t.awaitSilence(ctx))
}

func (t thinMedia) sendPhotos(ctx context.Context) error {
	photos, err := t.loadPhotos(ctx)
	most := 0.0
	for i, photo := range photos {
		shown, messages, err := t.cross(ctx, "照片.jpg", "image/jpeg", photo)
		if err := cmp.Or(err, os.WriteFile(filepath.Join(t.d.Dir, fmt.Sprint("photo-", i+1, ".png")), shown, 0o600)); err != nil {
			return err
		}
		most = max(most, messages)
	}
	t.d.AtMost("photo_sm_229", most, 4)
	return err
}

func (t thinMedia) loadPhotos(ctx context.Context) (photos [][]byte, _ error) {
	if t.photos == "" {
		drawn, err := program.Run(ctx, []string{"ffmpeg", "-loglevel", "error", "-f", "lavfi", "-i", "mandelbrot=size=1280x960",
			"-frames:v", "1", "-f", "mjpeg", "pipe:1"}, nil)
		return [][]byte{drawn}, err
	}
	paths, _ := filepath.Glob(filepath.Join(t.photos, "*.jpg")) // a bad pattern finds none
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no file that ends in .jpg", t.photos)
	}
	for _, path := range paths {
		photo, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		photos = append(photos, photo)
	}
	return photos, nil
}

// voiceNote returns a sentence, and the recording that a browser makes while it is repeated.
func voiceNote(ctx context.Context, talker string) (sentence speech.Sound, webm []byte, err error) {
	if sentence, err = speech.Load(talker); err != nil {
		return sentence, nil, err
	}
	var wav bytes.Buffer
	if err := speech.WriteWAV(&wav, sentence.Loop(0.3, noteSeconds).Cut(0, noteSeconds)); err != nil {
		return sentence, nil, err
	}
	webm, err = program.FFmpeg(ctx, wav.Bytes(), "wav", "", "-c:a libopus -b:a 24k -f webm")
	return sentence, webm, err
}

func (t thinMedia) sendVoiceNote(ctx context.Context) error {
	sentence, webm, err := voiceNote(ctx, "dispatcher")
	if err != nil {
		return err
	}
	shown, messages, err := t.cross(ctx, "语音.webm", "audio/webm", webm)
	if err != nil {
		return err
	}
	t.d.AtMost("voice_sm_229", messages, 9)
	heard, err := speech.ReadWAV(bytes.NewReader(shown))
	if err != nil {
		return err
	}
	t.d.SaveSound("voice-note", heard)
	v := hearing.Compare(sentence, heard, hearing.Telephone())
	t.d.Figure("voice_stoi", v.STOI)
	t.d.Check("the voice note is understood", "every syllable", v.String(), v.Heard() && len(v.Missing) == 0)
	return nil
}

// wordsOvertake writes a routine text while a voice note is crossing.
func (t thinMedia) wordsOvertake(ctx context.Context) error {
	_, webm, err := voiceNote(ctx, "brigade")
	if err != nil {
		return err
	}
	began := time.Now()
	a, err := t.post(ctx, "语音.webm", "audio/webm", webm)
	if err != nil {
		return err
	}
	if err := harness.Poll(ctx, t.period/20, func() (bool, error) { return t.sent(darkTownship, began) >= 3, nil }); err != nil {
		return err
	}
	began = time.Now()
	if err := t.write(ctx, t.nodes[darkTownship].Admin(), fusion.Routine, "村口的路可以通车了", thinCounty); err != nil {
		return err
	}
	t.d.AtMost("text_beside_voice_sm", t.sent(darkTownship, began), 1)
	return t.awaitSketch(ctx, thinCounty, a)
}

func (t thinMedia) fetchOriginals(ctx context.Context) error {
	t.uplinks[darkTownship].Heal()
	return t.d.Soon(ctx, "the originals replace the sketches", 2*patience, func() (bool, error) {
		awaited, err := harness.FirstPage[state.Content](ctx, t.nodes[thinCity].Admin(), "/contents")
		return len(awaited) == 0, err
	})
}
