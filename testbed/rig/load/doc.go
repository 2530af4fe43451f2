// Package load puts load on a server: with hundreds of listeners, consoles that watch cameras, and floods of
// requests.
//
// Invariants:
//   - Everything stays on loopback. Each telephone has its own address in 127/8, as it would have on a
//     network.
//   - Everything ends with its context. A flood has a limited rate and duration.
//
// Only tests and the drills may import it.
package load
