package journal

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/soundfile"
)

// Sheet makes an export readable for people: a table for Excel and WPS, and audio for any player. It has
// names instead of numbers, and times in Zone.
type Sheet struct {
	Name   func(fusion.Number) string
	Person func(user string) string // the name of a user's unit
	Zone   *time.Location

	Past     map[fusion.Number]state.PastNames // of renamed units
	UserUnit map[string]fusion.Number
}

// NameAt returns the name that a number had at a moment.
func (s *Sheet) NameAt(n fusion.Number, at state.Millis) string {
	return cmp.Or(s.Past[n].At(at), s.Name(n))
}

// PersonAt returns the name that a user's unit had at a moment.
func (s *Sheet) PersonAt(user string, at state.Millis) string {
	return cmp.Or(s.Past[s.UserUnit[user]].At(at), s.Person(user))
}

// sheetHead is the head of the table of recordings: start (Beijing time), talker, groups, length in seconds,
// emergency call, file.
var sheetHead = []string{"开始时间（北京时间）", "讲话人", "通话组", "时长（秒）", "紧急呼叫", "文件"}

// exportSheet writes the table, the recordings as WAV, files from others, and the manifest.
func (r *Recorder) exportSheet(ctx context.Context, e *exporter, set ExportSet) error {
	rows := [][]string{sheetHead}
	for i, b := range set.Bursts {
		if err := ctx.Err(); err != nil {
			return err
		}
		row, name := set.Sheet.row(i+1, b)
		rows = append(rows, row)
		length, err := r.length(ctx, b)
		if err != nil {
			e.manifest.Missing = append(e.manifest.Missing, b.ID.String())
			row[len(row)-1] = "没有录音" // "no recording", in place of the file name
			continue
		}
		err = e.add(name, time.UnixMilli(int64(b.Start)), compressed, func(w io.Writer) error { return r.writeWAV(ctx, w, b, length) })
		if err != nil {
			return err
		}
	}
	if err := e.add("录音.csv", time.UnixMilli(int64(set.At)), compressed, func(w io.Writer) error { return writeTable(w, rows) }); err != nil {
		return err
	}
	return e.finish(ctx, set)
}

// row returns a burst's row and the name of its audio file.
func (s *Sheet) row(number int, b state.Burst) (row []string, file string) {
	at := time.UnixMilli(int64(b.Start)).In(s.Zone)
	talker := b.Name
	if talker == "" {
		talker = s.NameAt(b.Talker, b.Start)
	}
	groups := make([]string, 0, len(b.Groups))
	for _, g := range b.Groups {
		groups = append(groups, s.Name(g))
	}
	where, emergency := strings.Join(groups, "、"), ""
	where = state.MarkedText(b.Exercise, cmp.Or(where, "电话")) // without a group: "telephone"
	if b.Emergency {
		emergency = "是"
	}
	file = "录音/" + safeName(fmt.Sprintf("%04d %s %s %s.wav", number, at.Format("2006-01-02 150405"), talker, where))
	return []string{at.Format(time.DateTime), talker, where, strconv.FormatFloat(float64(b.Duration)/1000, 'f', 1, 64), emergency, file}, file
}

// length returns the number of samples of a recording, which the head of a WAV file needs.
func (r *Recorder) length(ctx context.Context, b state.Burst) (samples int, err error) {
	err = r.decodeReadable(ctx, b, func(pcm []int16) error { samples += len(pcm); return nil })
	if errors.Is(err, errIncomplete) {
		return samples, nil
	}
	return samples, err
}

// decodeReadable passes the speech of a recording to emit, as far as it can be read. If that isn't all of it, the
// error is errIncomplete.
func (r *Recorder) decodeReadable(ctx context.Context, b state.Burst, emit func([]int16) error) error {
	f, err := r.open(b)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	return r.decode(ctx, f, b, maxReplay, emit)
}

// writeWAV writes 16-bit mono PCM.
func (r *Recorder) writeWAV(ctx context.Context, w io.Writer, b state.Burst, samples int) error {
	out := bufio.NewWriter(w)
	if _, err := out.Write(soundfile.WAVHeader(samples)); err != nil {
		return err
	}
	err := r.decodeReadable(ctx, b, func(pcm []int16) error { return binary.Write(out, binary.LittleEndian, pcm) })
	return errors.Join(err, out.Flush())
}

// dateTime returns "" for zero.
func (s *Sheet) dateTime(t state.Millis) string {
	if t == 0 {
		return ""
	}
	return time.UnixMilli(int64(t)).In(s.Zone).Format(time.DateTime)
}

// writeTable writes CSV, beginning with the byte-order mark by which Excel and WPS recognise UTF-8.
func writeTable(w io.Writer, rows [][]string) error {
	if _, err := io.WriteString(w, "\uFEFF"); err != nil {
		return err
	}
	return writeRows(w, rows)
}

func writeRows(w io.Writer, rows [][]string) error {
	c := csv.NewWriter(w)
	c.UseCRLF = true
	for _, row := range rows {
		safe := make([]string, len(row))
		for i, cell := range row {
			safe[i] = input.ToCell(cell)
		}
		if err := c.Write(safe); err != nil {
			return err
		}
	}
	c.Flush()
	return c.Error()
}
