// Package crowd plays thousands of phone pages in one process. Each makes the page's requests in the page's
// order, with its time-outs and back-off, over TLS, ICE, DTLS and SRTP. The model is clients/console/src/phone.
//
// A phone differs from a browser in these ways:
//   - It doesn't download the page's files, sends no RTCP, offers no RED, and decodes no speech.
//   - It talks in packets of 20 ms, whatever length it hears.
//   - Its WebSocket has a TCP connection of its own, even beside HTTP/2.
//   - With HTTP/1.1 it keeps only one of its six connections while idle, to save file descriptors.
//   - It is always visible, and stands still. It changes its node only when it is asked to, and without a probe.
//
// Only tests and the drills may import it.
package crowd
