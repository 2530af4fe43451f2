// Package tour is the drill "run demo". It starts guantong-demo as a visitor does, and takes its tour in Chromium.
// It doesn't believe the demonstration's page: speech and messages are counted at the county's own desk.
//
// Only cmd/guantong-drill imports it.
package tour
