// Package sketch sends speech over thin bearers. If another site didn't hear a burst live, and its recording
// can't get there either, the burst is sent as an op in a very low bit rate. Shortwave carries ten seconds of
// speech in less than a minute that way. The other site plays it as late speech (迟到话音, 低码率) until the
// recording itself arrives.
//
// Invariants:
//
//   - Sketches use a bearer only while nothing else waits for it. So a new message waits for one sketch at
//     most, and an urgent one for none.
//   - Each burst is sent to a site once.
//   - Bursts older than Config.Age wait for a link that can carry recordings.
package sketch
