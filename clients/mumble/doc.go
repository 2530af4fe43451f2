// Package mumble lets Mumble apps take part in talk groups. Unlike a browser, they hear with the screen off.
//
// The Gateway speaks the protocol and deals with the floor. It knows no users' rights: appaccount implements
// Account with the rules of a phone. cmd/server runs it. DESIGN.md has the reasons.
package mumble
