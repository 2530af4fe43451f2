// Package drawings applies the commands of all that is on the map: base maps, layers, annotations, danger zones, tracks,
// TAK apps and requests for pictures.
package drawings
