package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// To index a recording is to move its file into the file store and to commit its entry to the record. A
// recording is written in liveDir, and then waits in doneDir (or copyDir) under the name ENDCAUSE.ID.ext.
// A copy is a recording of a talker at another node.

// peakCount is how many values the waveform in a recording's index entry has.
const peakCount = 64

// stopGrace is how long indexing goes on after the recorder was stopped.
const stopGrace = 5 * time.Second

// Indexing decodes a recording, so it waits while many people talk.
const (
	busyBursts      = 16 // on the air at once
	maxWaitForQuiet = 15 * time.Second
)

// pendingRecording is a finished recording that must be indexed.
type pendingRecording struct {
	name  string
	due   time.Time    // from then on it doesn't wait for a quiet moment
	entry *state.Burst // set once it has been read
}

// indexAll indexes finished recordings until the writer has stopped, beginning with those that a crash left.
// Failed ones are tried again.
func (r *Recorder) indexAll(ctx context.Context, stopped <-chan struct{}) {
	var list []pendingRecording
	for _, name := range r.recovered {
		list = append(list, pendingRecording{name: name})
	}
	retry := jobs.NewTicker(ctx, retryEvery)
	for {
		list = r.indexDue(ctx, append(list, r.takeFinished()...), time.Now())
		select {
		case <-r.indexWake:
		case <-retry.NextIf(len(list) > 0):
		case <-stopped:
			graceCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopGrace)
			defer cancel()
			r.indexSome(graceCtx, append(list, r.takeFinished()...))
			return
		}
	}
}

// takeFinished returns the recordings that were finished since the last call.
func (r *Recorder) takeFinished() (list []pendingRecording) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list, r.finished = r.finished, nil
	return list
}

// indexDue is indexSome for the recordings that needn't wait for a quiet moment.
func (r *Recorder) indexDue(ctx context.Context, list []pendingRecording, now time.Time) []pendingRecording {
	quiet := r.Stats().Active < busyBursts
	var due, later []pendingRecording
	for _, p := range list {
		if quiet || !now.Before(p.due) {
			due = append(due, p)
		} else {
			later = append(later, p)
		}
	}
	return append(r.indexSome(ctx, due), later...)
}

// indexSome indexes what it can and returns the rest. The first failure ends the round, because without a
// quorum the others would fail too. The next round begins with another recording, so that none blocks the
// others.
func (r *Recorder) indexSome(ctx context.Context, list []pendingRecording) (rest []pendingRecording) {
	for i := range list {
		if ctx.Err() != nil {
			return list[i:]
		}
		if err := r.index(ctx, &list[i]); err != nil {
			r.cfg.Log.Warn("recording not indexed yet", "file", list[i].name, "error", err)
			return append(list[i+1:], list[i])
		}
	}
	return nil
}

// index stores one finished recording and commits its entry. It may be repeated, even after a crash at any
// step: until the entry is committed, the file has a hard link in the recorder's directory. That link also
// tells files.Prune that the file is still needed.
func (r *Recorder) index(ctx context.Context, waiting *pendingRecording) error {
	addEntry := r.cfg.Index
	if isPiece(waiting.name) && r.cfg.IndexCopy != nil {
		// An interrupted burst is recorded in pieces with one ID. Only IndexCopy takes several files for an ID.
		addEntry = r.cfg.IndexCopy
	}
	path := filepath.Join(r.cfg.Dir, doneDir, waiting.name)
	err := r.commit(ctx, waiting, path, addEntry)
	if isDeleted(err) {
		err = os.Remove(path)
	}
	if err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		id := burstIDOf(waiting.name)
		r.unindexed[id]--
		if r.unindexed[id] <= 0 {
			delete(r.unindexed, id)
		}
	}
	return err
}

// isDeleted reports whether retention has deleted the burst, so there is nothing to index.
func isDeleted(err error) bool { return fusion.ReasonOf(err) == "burst_gone" }

// commit does the work of index, for a recording in any directory of the recorder.
func (r *Recorder) commit(ctx context.Context, waiting *pendingRecording, path string,
	addEntry func(context.Context, state.Burst) error) error {
	if err := waiting.read(r.cfg.Vault, path); err != nil {
		if damaged(err) {
			return r.setAside(waiting.name, path, err)
		}
		return err
	}
	keepLink := path + ".keep" // keeps the file here if the entry can't be committed after the file has moved
	if err := os.Link(path, keepLink); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	b := *waiting.entry
	var err error
	if b.File, b.Size, err = r.cfg.Files.Adopt(path); err == nil {
		err = addEntry(ctx, b)
	}
	if err != nil {
		err = errors.Join(err, os.Rename(keepLink, path))
		if fusion.FaultOf(err) == fusion.BadRequest || damaged(err) { // it will never be accepted
			return r.setAside(waiting.name, path, err)
		}
		return err
	}
	r.stored.Add(1)
	// After a retry, path may still exist: Adopt renames the file, and a rename to another hard link of the
	// same file leaves both names.
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return os.Remove(keepLink)
}

// damaged reports whether a recording itself is invalid, so that reading it again wouldn't help.
func damaged(err error) bool {
	if _, disk := errors.AsType[*fs.PathError](err); disk { // for example, too many open files
		return false
	}
	return slices.ContainsFunc([]error{ErrFormat, ogg.ErrFormat, sealed.ErrSealed, sealed.ErrNotSealed}, func(target error) bool { return errors.Is(err, target) })
}

// read makes the index entry, once.
func (w *pendingRecording) read(v sealed.Vault, path string) error {
	if w.entry != nil {
		return nil
	}
	b, err := describe(v.OpenFile(path))
	if err != nil {
		return err
	}
	b.EndCause, _, _ = strings.Cut(w.name, ".")
	b.NotLive = b.EndCause == floor.Outranked.String() // another site's talker won, so that site missed the rest
	w.entry = &b
	return nil
}

// setAside moves a recording that can't be indexed to where an operator finds it.
func (r *Recorder) setAside(name, path string, why error) error {
	r.failed.Add(1)
	r.cfg.Log.Error("recording set aside", "file", name, "error", why)
	if err := os.Remove(path + ".keep"); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return os.Rename(path, filepath.Join(r.cfg.Dir, name+".bad"))
}

// recover cleans up the directory after a crash, and lists the recordings that must be indexed. Files that it
// can't repair stay for the next start, so that people can talk meanwhile.
func (r *Recorder) recover() ([]string, error) {
	live, err := osdir.Read(filepath.Join(r.cfg.Dir, liveDir))
	if err != nil {
		return nil, err
	}
	for _, e := range live {
		if _, _, err := r.repair(e.Name()); err != nil {
			r.failed.Add(1)
			r.cfg.Log.Error("interrupted recording waits for the next start", "file", e.Name(), "error", err)
		}
	}
	copies, err := r.listFinished(copyDir)
	if err != nil {
		return nil, err
	}
	for _, name := range copies {
		r.copies[name] = &storedCopy{name: name, ended: time.Now()}
	}
	names, err := r.listFinished(doneDir)
	for _, name := range names {
		r.noteUnindexed(name)
	}
	return names, err
}

// listFinished lists the finished recordings of a directory. It first renames files whose indexing was
// interrupted.
func (r *Recorder) listFinished(dir string) ([]string, error) {
	dir = filepath.Join(r.cfg.Dir, dir)
	done, err := osdir.Read(dir)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range done {
		name := e.Name()
		if plain, ok := strings.CutSuffix(name, ".keep"); ok {
			if err := os.Rename(filepath.Join(dir, name), filepath.Join(dir, plain)); err != nil {
				r.failed.Add(1)
				r.cfg.Log.Error("recording waits for the next start", "file", name, "error", err)
				continue
			}
			name = plain
		}
		if len(names) == 0 || names[len(names)-1] != name { // a file and its .keep link count once
			names = append(names, name)
		}
	}
	return names, nil
}

// noteUnindexed remembers the burst ID of a waiting recording, so that no other one takes its name.
func (r *Recorder) noteUnindexed(name string) {
	if id := burstIDOf(name); !id.IsZero() {
		r.seen.add(id)
		r.unindexed[id]++
	}
}

// repair cuts an interrupted recording after its last valid page or packet, and returns its new name, or ""
// if nothing was said. If the disk can't read all of it, the file stays unchanged, because there may be more
// speech.
func (r *Recorder) repair(name string) (string, meta, error) {
	path := filepath.Join(r.cfg.Dir, liveDir, name)
	s, err := validate(r.cfg.Vault.OpenPart(path))
	if err != nil && !damaged(err) {
		return "", s.meta, err
	}
	if err != nil || s.packets == 0 {
		r.cfg.Log.Warn("interrupted recording holds nothing", "file", name)
		return "", s.meta, os.Remove(path)
	}
	if err := r.truncate(path, s.validOctets); err != nil {
		return "", s.meta, err
	}
	dir := filepath.Join(r.cfg.Dir, s.meta.dir())
	name = "interrupted." + name
	if err := os.Rename(path, filepath.Join(dir, name)); err != nil {
		return "", s.meta, err
	}
	return name, s.meta, osdir.Sync(dir)
}

// truncate ends an interrupted recording after its valid part.
func (r *Recorder) truncate(path string, size int64) error {
	f, err := r.cfg.Vault.Resume(path)
	if err != nil {
		return err
	}
	if err = f.Truncate(size); err == nil {
		err = finish(f)
	}
	return errors.Join(err, f.Close())
}

// validity says how much of a file is valid.
type validity struct {
	meta        meta
	validOctets int64
	packets     int
	heard       time.Duration
}

// validate checks a file without decoding the speech. It fails if the file isn't a recording, or if the disk
// fails.
func validate(f *sealed.File, openErr error) (s validity, err error) {
	p, err := openPackets(f, openErr)
	if err != nil {
		return s, err
	}
	defer p.close()
	return scanPackets(p)
}

func scanPackets(p *packetReader) (s validity, err error) {
	s.meta = p.meta
	for {
		if _, err := p.next(); err != nil {
			s.validOctets, s.heard = p.validOctets(), p.heard
			return s, p.source.err // damage only ends the valid part; a failed read is an error
		}
		s.packets++
	}
}

// describe reads a whole recording and returns its index entry.
func describe(f *sealed.File, openErr error) (state.Burst, error) {
	p, err := openPackets(f, openErr)
	if err != nil {
		return state.Burst{}, err
	}
	defer p.close()
	b := p.meta.burst()
	// An opaque codec, such as a radio's AMBE, can only be decoded by the external vocoder. Live speech may
	// be using that, so only the length is read.
	if p.codec.Opaque() {
		b.Duration = p.length().Milliseconds()
		b.Heard = p.heard.Milliseconds()
		return b, p.source.err
	}
	var w waveform
	if err := errors.Join(play(codec.Builtin{}, p, maxDescribed, w.add), p.source.err); err != nil {
		return state.Burst{}, err
	}
	b.Duration, b.Heard = w.samples*1000/codec.PCMRate, p.heard.Milliseconds()
	b.Peaks = w.peaks()
	return b, nil
}

// waveform collects the loudest sample of each 20 ms.
type waveform struct {
	samples    int64
	framePeaks []byte
}

func (w *waveform) add(pcm []int16) error {
	for len(pcm) > 0 {
		at := int(w.samples % codec.FrameSamples)
		if at == 0 {
			w.framePeaks = append(w.framePeaks, 0)
		}
		n := min(len(pcm), codec.FrameSamples-at)
		peak := max(int(slices.Max(pcm[:n])), -int(slices.Min(pcm[:n])))
		last := &w.framePeaks[len(w.framePeaks)-1]
		*last = max(*last, byte(min(255, peak>>7))) // scales 15 bits to 8
		w.samples += int64(n)
		pcm = pcm[n:]
	}
	return nil
}

// peaks returns the small waveform: the loudest sample of each part, 0 to 255.
func (w *waveform) peaks() []byte {
	n := min(peakCount, len(w.framePeaks))
	out := make([]byte, n)
	for i := range out {
		out[i] = slices.Max(w.framePeaks[len(w.framePeaks)*i/n : len(w.framePeaks)*(i+1)/n])
	}
	return out
}

// packetReader reads both kinds of recordings: Ogg Opus, and the framed container of the other codecs.
type packetReader struct {
	file   io.Closer
	source *errorTracker
	meta   meta
	ogg    *ogg.Reader
	framed *framedReader
	codec  codecID
	heard  time.Duration // speech read so far, without filled gaps
}

// openPackets takes the results of opening a file. Closing the reader closes the file.
func openPackets(f *sealed.File, openErr error) (*packetReader, error) {
	if openErr != nil {
		return nil, fmt.Errorf("open recording: %w", openErr)
	}
	p, err := newPacketReader(f)
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	p.file = f
	return p, nil
}

func newPacketReader(r io.Reader) (*packetReader, error) {
	p := &packetReader{source: &errorTracker{r: r}}
	br := newPeeker(p.source)
	var err error
	if br.hasPrefix(framedMagic) {
		if p.framed, err = newFramedReader(br); err == nil {
			p.meta = p.framed.meta
		}
	} else if p.ogg, err = ogg.NewReader(br); err == nil {
		p.meta, err = metaFromComments(p.ogg.Comments())
	}
	if p.source.err != nil {
		return nil, p.source.err
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	p.codec = codecNamed(p.meta.Codec)
	return p, nil
}

// errorTracker remembers the first read error, because both containers treat it as the end of the valid part.
type errorTracker struct {
	r   io.Reader
	err error
}

func (s *errorTracker) Read(b []byte) (int, error) {
	n, err := s.r.Read(b)
	if err != nil && !errors.Is(err, io.EOF) && s.err == nil {
		s.err = fmt.Errorf("read recording: %w", err)
	}
	return n, err
}

// length reads all packets and returns how long they play, including silences.
func (p *packetReader) length() time.Duration {
	t, samples := timeline{clock: int64(p.codec.Clock())}, 0
	for {
		f, err := p.next()
		if err != nil {
			return time.Duration(samples) * time.Second / codec.PCMRate
		}
		d, _ := codec.Duration(p.codec, f.payload)
		if gap, ok := t.gap(f.timestamp, samples); ok {
			samples += gap + int(d.Seconds()*codec.PCMRate)
		}
	}
}

func (p *packetReader) close() { _ = p.file.Close() }

func (p *packetReader) validOctets() int64 {
	if p.ogg != nil {
		return p.ogg.Whole()
	}
	return p.framed.validOctets
}

func (p *packetReader) next() (frame, error) {
	f, err := frame{}, error(nil)
	if p.framed != nil {
		f, err = p.framed.next()
	} else {
		f.payload, err = p.ogg.Next()
	}
	if len(f.payload) > 1 && err == nil { // gaps in Opus are filled with packets of one octet
		d, _ := codec.Duration(p.codec, f.payload) // packets that can't be played weren't heard
		p.heard += d
	}
	return f, err
}
