// Package outbox orders what waits for a slow device: the most urgent first, and within a level the oldest. The
// Beidou terminal, the satellite phone and the shortwave station use it. Each decides itself when to send and repeat.
package outbox
