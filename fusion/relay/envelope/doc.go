// Package envelope encrypts a letter for the sites that it is going to, so that any other site can pass it on
// unread. Sticks use it: see "Sticks" in fusion/relay/THIN.md.
//
// Letters with the same readers share a random key (AES-256-GCM, with random nonces). Each reader gets that key by
// HPKE (RFC 9180: X25519, HKDF-SHA256, AES-256-GCM). An envelope proves nothing about its sender; the letter inside
// is signed.
package envelope
