// Package clips provides the stills and clips that people request when no link carries live pictures to them
// (调取画面), and sends them as messages.
//
//	r := clips.New(clips.Deps{…})
//	r.Wake() // the record has a new request
//	err := r.Run(ctx)
//
// A clip is cut from this node's recordings. If the source wasn't recorded at that time, it is filmed from
// now on. A still is always the newest picture. With ffmpeg installed, both are encoded in a small size.
//
// Invariants:
//   - Requests are in the record (state.PictureRequest). So a request survives a crash, and is answered only
//     once, whichever node does it.
//   - Another site gets pictures only for a group that may watch the source.
//   - Requests are served one at a time, the most urgent first, with at most one ffmpeg process. That has a
//     time limit and writes nothing to disk.
//   - Every request gets an answer. If there are no pictures, it says why.
//
// Only cmd imports it.
package clips
