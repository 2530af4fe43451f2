// Package docs has only tests. They check that the documentation points at things that exist.
//
// In every Markdown file they check relative links with their anchors, and these names in code spans:
//   - paths of files and folders, whole or by their last parts, with * as in a shell;
//   - Go names of the forms pkg.Name, pkg.Type.Member and Type.Member;
//   - names of tests, fuzz targets and benchmarks;
//   - targets of the Makefile.
//
// In code blocks they check make targets and paths from the repository's root. In each doc.go they check such paths.
// They also check that the manual's index, its list of commands and the map of fusion are complete.
//
// The sources are parsed, not compiled. The package imports nothing of the project, so it runs in seconds.
package docs
