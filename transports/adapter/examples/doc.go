// Package examples has an adapter of each role in Python, to start from. Their "devices" are UDP ports and
// directories. A further one serves a whole radio system. The tests of "guantong adapter test" and the drill "adapters" run them.
package examples

import "embed"

// Files are the examples, each named after its role: packets.py, handsets.py and radio.py. The further one is system.py.
//
//go:embed *.py
var Files embed.FS
