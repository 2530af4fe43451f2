// Package lastserver plays the drill "last-server": a county of three nodes between a city and a township does a
// night's work at one node, while the other two are dead or parted from it. Witnesses at the telephones and pages say
// who was warned, and afterwards every record must have all of it once.
package lastserver
