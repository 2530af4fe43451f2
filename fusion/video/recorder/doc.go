// Package recorder stores the pictures of cameras on disk as they came. They have the same time as the speech
// in the journal, and can be played from any point with any MP4 player.
//
//	rec, _ := recorder.Open(cfg)
//	go rec.Run(ctx)                       // records the sources in Config.Always
//	rec.Record(source, true)              // records another source
//	rec.Spans(source, from, to)           // lists the recordings
//	clip, _ := rec.Open(source, from, to) // returns a part of them as one MP4
//
// A film is one file of a recording: a fragmented MP4, five minutes long by default.
//
// Invariants:
//   - The path of a packet only copies it into bounded memory. A slow disk costs pictures of the recording,
//     which are counted, but never affects viewers.
//   - Pictures are on disk after a few seconds. A power cut costs at most the last fragment.
//   - A clip hands out only fragments whose checksum is right.
//   - Recordings never use the disk space reserved for the record (Config.Room), nor more than their own
//     limit. The oldest ones are deleted first, except those that somebody protects from deletion.
//
// cmd sets it up, and clients read through their own interfaces. See DESIGN.md.
package recorder
