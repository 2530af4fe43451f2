// Package frame converts between whole pictures and packets. Fitter puts together the pictures of every foreign
// sender, however it cuts them. Joiner does so for viewers without RTP, such as recordings and players.
//
// Invariants:
//   - Memory is bounded whatever comes.
//   - A picture with a missing packet is never returned.
//
// Any package that may import fusion/video may import it. DESIGN.md there has the rules.
package frame
