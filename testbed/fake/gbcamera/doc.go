// Package gbcamera emulates the peers of the GB/T 28181 gateway: devices with cameras (Device), and a higher
// platform that watches, steers and replays them (Platform).
//
// They are written from the standard and from the behaviour of real devices, not from the gateway's code.
// They write their messages themselves; only the SIP parser is a library's. They are strict: anything that a
// real peer couldn't handle becomes a line in Faults. Quirks make a device repeat the mistakes of real ones,
// and worse.
//
// Pictures are real H.264 from ffmpeg (Clip), in program streams that ffprobe can read.
//
// Only tests and the drills may import it.
package gbcamera
