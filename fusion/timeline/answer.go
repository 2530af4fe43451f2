package timeline

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion/state"
)

// Limits of the recordings and attachments in an answer, in octets.
const (
	partFiles   = 16 << 20 // fill a part
	largestFile = 16 << 20
	allFiles    = 1 << 30
)

// Store keeps a file, and returns its hash.
type Store func(data []byte) (hash string, err error)

// Answer packs what happened at this site for a site above.
func (s Site) Answer(ctx context.Context, q state.OwedTimeline, now Millis, store Store) (state.TimelineAnswer, error) {
	r := &Reader{site: s, now: now, from: q.Question.From, to: q.Question.To}
	k := packer{Reader: r, store: store, media: q.Question.Media,
		answer: state.TimelineAnswer{Timeline: q.Question.Timeline, Request: q.Question.Request, Asker: q.Asker}}
	err := s.Record.View(func(v *state.View) (err error) {
		if r.self, err = v.Site(); err == nil {
			k.answer.Gaps, err = r.ownGaps(v)
		}
		return err
	})
	if err == nil {
		err = r.chunks(ctx, Filter{own: true, locate: true}, k.weigh, func(c Chunk) error { return k.pack(ctx, c) })
	}
	if errors.Is(err, errAnswerFull) {
		err = nil
	}
	if k.leftOut.From != 0 {
		k.answer.Gaps = append(k.answer.Gaps, k.leftOut)
	}
	return k.answer, err
}

var errAnswerFull = errors.New("the answer has all its parts")

type packer struct {
	*Reader
	store   Store
	media   bool
	answer  state.TimelineAnswer
	packed  int64 // octets of files
	leftOut state.TimelineGap
}

func (k *packer) takes(f File) bool {
	return k.media && f.Ref != "" && f.Size <= largestFile && k.packed < allFiles
}

func (k *packer) weigh(x Item) int {
	octets := int64(len(x.Text))
	for _, f := range x.Files {
		if k.takes(f) {
			octets += f.Size
		}
	}
	return 1 + int(octets*chunkItems/partFiles)
}

func (k *packer) pack(ctx context.Context, c Chunk) error {
	if len(k.answer.Parts) == state.MaxTimelineParts {
		k.answer.Gaps = append(k.answer.Gaps, state.TimelineGap{Reason: "too_long", From: c.From, To: k.to})
		return errAnswerFull
	}
	var file bytes.Buffer
	z, number := zip.NewWriter(&file), 0
	var positions, others []Item
	for _, x := range c.Items {
		x.Files = slices.Clone(x.Files)
		for i, f := range x.Files {
			number++
			x.Files[i].Ref = ""
			if k.takes(f) && file.Len() < 2*partFiles && k.packFile(ctx, z, strconv.Itoa(number), f) == nil {
				x.Files[i].Ref = strconv.Itoa(number)
			} else if k.media {
				k.leftOut = state.TimelineGap{Reason: "files", From: cmp.Or(k.leftOut.From, x.At), To: x.At + 1}
			}
		}
		if x.Kind == Position {
			positions = append(positions, x)
		} else {
			others = append(others, x)
		}
	}
	err := cmp.Or(writeList(z, sceneList, c.Scene), writeList(z, positionsList, positions),
		writeList(z, othersList, others), z.Close())
	if err != nil {
		return err
	}
	hash, err := k.store(file.Bytes())
	k.answer.Parts = append(k.answer.Parts,
		state.TimelinePart{From: c.From, To: c.To, Hash: hash, Size: int64(file.Len())})
	return err
}

func (k *packer) packFile(ctx context.Context, z *zip.Writer, name string, f File) error {
	in, err := k.OpenFile(ctx, f.Ref)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
	if err != nil {
		return err
	}
	n, err := io.Copy(out, in)
	k.packed += n
	return err
}
