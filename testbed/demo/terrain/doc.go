// Package terrain is the invented island of the demonstration: its coast, rivers, roads and villages, and a base map
// of them. It lies in the open sea, so that it hides no real place.
//
// Only the demonstration imports it.
package terrain
