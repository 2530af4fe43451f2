// Package ipcamera emulates a camera that serves a clip of H.264 in a loop, by RTSP over TCP on loopback, behind a
// password. It needs no other program, but shares its RTSP library with the server: peer.RTSPCamera is the
// independent one.
//
// Only tests and testbed may import it.
package ipcamera
