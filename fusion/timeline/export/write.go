package export

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline"
)

// Export is what an export is made of.
type Export struct {
	Timeline *timeline.Reader
	Overview timeline.Overview
	Folder   string // the name of the folder in the ZIP file
	By, Who  string // the exporter's log-in and name
	At       time.Time
	Mask     bool // hide mobile numbers in all texts
	Key      ed25519.PrivateKey

	Viewer fs.FS // index.html, and the files that it loads
	Maps   Maps  // may be nil
	Layers []state.Layer
	// Video copies a camera's recording. If it is nil, the export has none.
	Video func(w io.Writer, ref string) error
}

// index is what the viewer loads first.
type index struct {
	Overview timeline.Overview `json:"overview"`
	Figures  timeline.Figures  `json:"figures"`
	Chunks   []chunkSpan       `json:"chunks"`
	Maps     []basemap.Map     `json:"maps"`
	Layers   []state.Layer     `json:"layers"`
	By       string            `json:"by"`
	Who      string            `json:"who,omitempty"`
	At       state.Millis      `json:"at"`
	Masked   bool              `json:"masked"`
	Absent   int               `json:"absent"`
}

// chunkSpan stands for the files data/N-items.js, data/N-positions.js and data/N-scene.js.
type chunkSpan struct {
	From      state.Millis `json:"from"`
	To        state.Millis `json:"to"`
	Items     int          `json:"items"`
	Positions int          `json:"positions"`
}

const filesFolder = "files"

type writer struct {
	Export
	archive
	ctx    context.Context
	index  index
	places places
	items  int
	paths  map[string]string // of the files that are written, by their Ref
	salt   string            // of masked keys; it is written nowhere
}

// Write writes the ZIP file, and returns the hash of its manifest.
func (x Export) Write(ctx context.Context, out io.Writer) (manifestHash string, err error) {
	w := &writer{Export: x, ctx: ctx, places: make(places), paths: make(map[string]string),
		archive: archive{zip: zip.NewWriter(out), folder: x.Folder, at: x.At},
		index:   index{Overview: x.Overview, By: x.By, Who: x.Who, At: state.MillisOf(x.At), Masked: x.Mask}}
	if w.index.Figures, err = x.Timeline.Figures(ctx); err != nil {
		return "", err
	}
	if err := cmp.Or(w.addViewer(), x.Timeline.Chunks(ctx, w.addChunk)); err != nil {
		return "", err
	}
	w.addFiles(w.index.Overview.Videos)
	w.addMaps()
	w.mask(&w.index)
	w.addData("data/index", w.index)
	if err := ctx.Err(); err != nil { // files may be missing only because of that
		return "", err
	}
	o := w.index.Overview
	return w.seal(Manifest{Site: o.Site, SiteName: o.SiteName, Title: o.Timeline.Title, From: o.From, To: o.To,
		By: w.index.By, At: w.index.At, Masked: x.Mask, Items: w.items, Gaps: len(o.Gaps), Absent: w.index.Absent}, x.Key)
}

func (w *writer) addViewer() error {
	return fs.WalkDir(w.Viewer, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(w.Viewer, name)
		w.addBytes(name, 0, data)
		return err
	})
}

func (w *writer) addChunk(c timeline.Chunk) error {
	w.addFiles(c.Items)
	w.mask(&c)
	var positions, others []timeline.Item
	for _, x := range c.Items {
		if x.Kind == timeline.Position {
			positions = append(positions, x)
		} else {
			others = append(others, x)
		}
	}
	for _, x := range slices.Concat(c.Scene, c.Items) {
		w.places.add(x.Place)
	}
	name := fmt.Sprintf("data/%d-", len(w.index.Chunks))
	addList(&w.archive, name+"items", others)
	addList(&w.archive, name+"positions", positions)
	w.addData(name+"scene", c.Scene)
	w.index.Chunks = append(w.index.Chunks, chunkSpan{c.From, c.To, len(others), len(positions)})
	w.items += len(c.Items)
	return w.err
}

// addFiles writes the items' files, and turns each Ref into a path.
func (w *writer) addFiles(items []timeline.Item) {
	for _, x := range items {
		for i, f := range x.Files {
			if strings.HasPrefix(f.Ref, "video:") && w.Video == nil {
				x.Files[i].Ref = ""
				continue
			}
			name, written := w.paths[f.Ref]
			if !written && f.Ref != "" {
				name = fmt.Sprintf("%s/%06d%s", filesFolder, len(w.paths)+1, extension(f))
				if w.add(name, 0, func(out io.Writer) error { return w.copyFile(out, f.Ref) }) != nil {
					name = ""
				}
				w.paths[f.Ref] = name
			}
			if x.Files[i].Ref = name; name == "" {
				w.index.Absent++
			}
		}
	}
}

func (w *writer) copyFile(out io.Writer, ref string) error {
	if strings.HasPrefix(ref, "video:") {
		return w.Video(out, ref)
	}
	in, err := w.Timeline.OpenFile(w.ctx, ref)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	_, err = io.Copy(out, in)
	return err
}

// harmless are the extensions of files that run nothing when somebody opens them from a folder.
const harmless = " .ogg .opus .mp3 .m4a .wav .amr .aac .jpg .jpeg .png .gif .webp .heic .mp4 .webm .mov .pdf .txt " +
	".docx .xlsx .pptx .ofd .zip .kml .kmz .geojson "

func extension(f timeline.File) string {
	if ext := strings.ToLower(path.Ext(f.Name)); ext != "" && !strings.Contains(ext, " ") &&
		strings.Contains(harmless, " "+ext+" ") {
		return ext
	}
	return ".bin"
}
