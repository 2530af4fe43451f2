// Package osdir reads directories in which operating systems also create files: the top of a disk, a USB
// stick or a network share.
//
// WriteFile replaces a file so that a power cut leaves the old content or the new one. Close does the
// syncing for a new file that is written in parts.
//
// Use Read and WalkDir to check whether a directory is empty, or wherever code takes every entry for its own.
// The package imports nothing from this project.
package osdir
