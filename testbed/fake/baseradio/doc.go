// Package baseradio emulates an analogue radio that is wired to a server's sound card, and a person on its channel.
// The sound goes through two named pipes, and the radio transmits when it gets sound (VOX). The channel is half
// duplex: the person waits for a pause, and hears nothing while talking.
//
// Only tests and testbed may import it.
package baseradio
