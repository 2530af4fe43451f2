// Package outside plays the systems to which warnings leave: an SMS gateway, an emergency broadcast platform,
// and a receiver of webhooks or CAP. Each listens on a free port of the loopback interface, keeps what it
// got, and gives the lines of guantong.yaml that point a server at it.
//
// Tests and drills use it.
package outside
