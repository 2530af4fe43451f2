// Package sipvideo is the drill "sip-video". baresip and linphone are video telephones of a county with three nodes,
// whose two drones each send one colour. A picture counts only once it is decoded: by the telephone, or by ffmpeg or
// Chromium for a console.
//
// Only cmd/guantong-drill imports it.
package sipvideo
