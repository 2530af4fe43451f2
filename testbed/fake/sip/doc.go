// Package sip reads and writes SIP messages as telephones do (RFC 3261), and answers challenges (RFC 7616).
// It shares no code with the server.
//
// Only tests and testbed may import it.
package sip
