// Package camera holds what the gateways to other makers' cameras share:
//
//   - Feed is the way of all their pictures into a source of the video switch, and Microphone that of sound.
//   - Pull is a camera that we call while somebody watches it.
//   - Second is the smaller stream of a camera that sends two sizes.
//   - Lobby limits the connections that haven't logged in.
//   - ShowFlaw gives a camera's own gateway the flaw of its source, and NoteEnd keeps why a stream has ended.
//
// The packages below this one each speak one protocol: gb28181 (GB/T 28181 devices and platforms), rtsp, srt
// and rtmp. Only they and cmd import this package. Its tests send the same streams through all of them.
package camera
