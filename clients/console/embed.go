package console

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// Files gives the console's files, with index.html at the root.
func Files() (fs.FS, error) { return fs.Sub(dist, "dist") }

// Viewer gives the page that the export of a review carries along.
func Viewer() fs.FS {
	files, _ := fs.Sub(dist, "dist/viewer") // it fails only for an invalid path
	return files
}
