package journal

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// ExportSet is the content of an export.
type ExportSet struct {
	Site     state.Site
	From, To state.Millis
	Groups   []fusion.Number // none: all
	By       string          // the user who exports
	At       state.Millis
	Mask     bool // hide mobile numbers in all texts and in the names of files

	Bursts   []state.Burst
	Messages []state.Message
	Receipts []state.Receipt
	Alerts   []state.Alert
	Calls    []state.CallRecord
	// Conferences in that time, each one complete, with its participants and minutes.
	Conferences []state.Conference
	Attendees   []state.Attendee
	Minutes     []state.Minute
	RollCalls   []state.RollCall // also orders, with who confirmed and when
	Incidents   []state.Incident // incidents that were opened in that time
	Reports     []state.Report   // the reports of those incidents
	Entries     []state.Entry    // entries of the duty log
	Floor       *FloorLog        // may be nil
	More        []ExportFile     // files of that time from other packages
	Missing     []string         // files that those packages couldn't provide
	Sheet       *Sheet           // if set, only recordings and their table are exported; nil: a full export
	Names       *Sheet           // in a full export: names for its tables; nil: no tables

	Responses []state.PlanRun // those in force in that time, each with all its levels

	Notices []state.Notice // warnings and call lists
	// EachRecipients visits a notice's list in parts, since a province's may have a million people.
	EachRecipients func(notice fusion.ID, visit func([]state.Recipient) error) error
}

// ExportFile is a file that another package adds to an export. Write fails if the file can't be read or the
// export can't be written.
type ExportFile struct {
	Name  string // folder/name; characters that file names can't have are replaced in the name
	At    time.Time
	Write func(io.Writer) error
}

// manifest lists an export's files with their hashes. It is the last file of the ZIP.
type manifest struct {
	Format   string          `json:"format"`
	Site     state.Site      `json:"site"`
	From     state.Millis    `json:"from"`
	To       state.Millis    `json:"to"`
	Groups   []fusion.Number `json:"groups,omitempty"`
	By       string          `json:"by"`
	At       state.Millis    `json:"at"`
	HashedBy string          `json:"hashed_by"`
	Files    []manifestEntry `json:"files"`
	// Recordings and attachments that this node lacks; video@NODE: pictures of a node that couldn't be
	// reached; floor-DAY.jsonl: damaged lines of that day's floor log.
	Missing []string `json:"missing,omitempty"`
}

// manifestEntry is one file in the ZIP.
type manifestEntry struct {
	Name    string `json:"name"`
	Size    int64  `json:"size"`
	Hash    string `json:"hash"`
	Damaged bool   `json:"damaged,omitempty"` // only the first part of the file could be read
}

// Export writes a ZIP of everything in a time range: audio, messages with attachments, alerts, calls,
// conferences, roll-calls, orders, warnings, floor events, and a manifest with each file's hash. The manifest also
// names recordings that this node lacks and files that it can read only in part.
func (r *Recorder) Export(ctx context.Context, w io.Writer, set ExportSet) error {
	e := &exporter{zip: zip.NewWriter(w), log: r.cfg.Log, mask: set.Mask, manifest: manifest{
		Format: "guantong-export-1", Site: set.Site, From: set.From, To: set.To, Groups: set.Groups, By: set.By, At: set.At, HashedBy: "sha256", Missing: slices.Clone(set.Missing),
	}}
	if set.Sheet != nil {
		return r.exportSheet(ctx, e, set)
	}
	for _, part := range []struct {
		name string
		data any
	}{{"bursts.json", set.Bursts}, {"messages.json", set.Messages}, {"receipts.json", set.Receipts}, {"alerts.json", set.Alerts}, {"calls.json", set.Calls},
		{"conferences.json", set.Conferences}, {"attendance.json", set.Attendees}, {"minutes.json", set.Minutes}, {"roll_calls.json", set.RollCalls},
		{"incidents.json", set.Incidents}, {"entries.json", set.Entries}, {"reports.json", set.Reports},
		{"notices.json", set.Notices}} {
		if err := e.addJSON(part.name, part.data); err != nil {
			return err
		}
	}
	if set.Names != nil {
		if err := cmp.Or(e.exportOrders(set), e.exportNotices(set), e.exportResponses(set)); err != nil {
			return err
		}
	}
	if err := e.addFloorLog(set); err != nil {
		return err
	}
	for _, b := range set.Bursts {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := e.addBurst(ctx, r, b); err != nil {
			return err
		}
	}
	for _, m := range set.Messages {
		for i, a := range m.Attachments {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := e.addAttachment(r, m.ID, i+1, a); err != nil {
				return err
			}
		}
	}
	return e.finish(ctx, set)
}

// finish adds the files of other packages, and the manifest.
func (e *exporter) finish(ctx context.Context, set ExportSet) error {
	for i, f := range set.More {
		if err := ctx.Err(); err != nil {
			return err
		}
		// Only the first slash separates the folder. More slashes may be an attempt at path traversal.
		folder, name, _ := strings.Cut(f.Name, "/")
		if err := e.add(fmt.Sprintf("%s/%04d-%s", folder, i+1, safeName(name)), f.At, uncompressed, f.Write); err != nil {
			return err
		}
	}
	if err := ctx.Err(); err != nil { // cancellation may have cut the last file short
		return err
	}
	return e.close()
}

type exporter struct {
	zip      *zip.Writer
	log      *slog.Logger
	mask     bool
	manifest manifest
}

// Values of add's deflate argument.
const (
	compressed   = true
	uncompressed = false
)

// add stores one file. Audio and pictures aren't compressed, because they wouldn't shrink.
func (e *exporter) add(name string, at time.Time, deflate bool, write func(io.Writer) error) error {
	if e.mask {
		name, write = masked(name, write)
	}
	h := &zip.FileHeader{Name: name, Method: zip.Store, Modified: at}
	if deflate {
		h.Method = zip.Deflate
	}
	w, err := e.zip.CreateHeader(h)
	if err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	hash := sha256.New()
	counter := &countingWriter{w: io.MultiWriter(w, hash)}
	err = write(counter)
	if counter.writeErr != nil {
		return fmt.Errorf("export %s: %w", name, counter.writeErr)
	}
	if err != nil {
		e.log.Error("a file is exported only as far as it can be read", "file", name, "error", err)
	}
	e.manifest.Files = append(e.manifest.Files,
		manifestEntry{Name: name, Size: counter.count, Hash: "sha256:" + hex.EncodeToString(hash.Sum(nil)), Damaged: err != nil})
	return nil
}

// masked hides the mobile numbers in a file's name, and in its content if that is text.
func masked(name string, write func(io.Writer) error) (string, func(io.Writer) error) {
	name = strings.ReplaceAll(mask.Text(name), "*", "x") // Windows allows no * in a name
	text := mask.Writer{Mask: mask.JSON}
	switch kind := path.Ext(name); {
	case strings.HasPrefix(name, "attachments/"):
		return name, write
	case kind == ".csv":
		text.Mask = mask.Plain
	case kind != ".json" && kind != ".jsonl":
		return name, write
	}
	return name, func(w io.Writer) error {
		text.To = w
		return cmp.Or(write(&text), text.Flush())
	}
}

// countingWriter counts what is written, and remembers whether writing itself failed.
type countingWriter struct {
	w        io.Writer
	count    int64
	writeErr error
}

func (c *countingWriter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	c.count += int64(n)
	if err != nil {
		c.writeErr = err
	}
	return n, err
}

func (e *exporter) addJSON(name string, data any) error {
	return e.add(name, time.UnixMilli(int64(e.manifest.At)), compressed, func(w io.Writer) error {
		enc := json.NewEncoder(w)
		enc.SetIndent("", "  ")
		return enc.Encode(data)
	})
}

func (e *exporter) addFloorLog(set ExportSet) error {
	if set.Floor == nil {
		return nil
	}
	return e.add("floor.jsonl", time.UnixMilli(int64(set.At)), compressed, func(w io.Writer) error {
		enc := json.NewEncoder(w)
		damaged, err := set.Floor.Between(time.UnixMilli(int64(set.From)), time.UnixMilli(int64(set.To)), set.Groups,
			func(ev talk.FloorEvent) error { return enc.Encode(ev) })
		e.manifest.Missing = append(e.manifest.Missing, damaged...)
		return err
	})
}

func (e *exporter) addBurst(ctx context.Context, r *Recorder, b state.Burst) error {
	f, _, err := r.Audio(ctx, b, false) // not raw, but as Ogg Opus
	if err != nil {
		e.manifest.Missing = append(e.manifest.Missing, b.ID.String())
		return nil
	}
	defer func() { _ = f.Close() }()
	at := time.UnixMilli(int64(b.Start))
	name := fmt.Sprintf("audio/%s-%s-%s.ogg", at.UTC().Format("20060102T150405.000Z"), b.Talker, b.ID)
	return e.add(name, at, uncompressed, func(w io.Writer) error { _, err := io.Copy(w, f); return err })
}

func (e *exporter) addAttachment(r *Recorder, message fusion.ID, number int, a state.Attachment) error {
	f, err := r.cfg.Files.Open(a.Hash)
	if err != nil {
		e.manifest.Missing = append(e.manifest.Missing, a.Hash)
		return nil
	}
	defer func() { _ = f.Close() }()
	// Two attachments may have the same name.
	name := fmt.Sprintf("attachments/%s-%d-%s", message, number, safeName(a.Name))
	return e.add(name, time.UnixMilli(int64(e.manifest.At)), uncompressed, func(w io.Writer) error {
		_, err := io.Copy(w, f)
		return err
	})
}

// maxNameOctets is how many octets a sender's file name may have after the message's ID.
const maxNameOctets = 200

// safeName changes a sender's file name so that it can't leave the folder into which it is unpacked.
func safeName(s string) string {
	out := []rune(s)
	for i, c := range out {
		if c < ' ' || strings.ContainsRune(`/\:*?"<>|`, c) {
			out[i] = '_'
		}
	}
	return input.FileName(string(out), maxNameOctets)
}

func (e *exporter) close() error {
	w, err := e.zip.Create("manifest.json")
	if err != nil {
		return fmt.Errorf("export manifest: %w", err)
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	if err := enc.Encode(e.manifest); err != nil {
		return fmt.Errorf("export manifest: %w", err)
	}
	return e.zip.Close()
}
