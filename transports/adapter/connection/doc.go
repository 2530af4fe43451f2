// Package connection turns an HTTPS request of an adapter on another machine into a connection for its lines. A plain
// upgrade needs no library in any language, and no further port at the server.
//
// Packages adapter and conformance use it.
package connection
