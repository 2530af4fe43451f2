// Package branch decides along which links a group's live speech and its cameras cross the tree of sites.
//
// Neighbours tell each other their Interest in each group. From these and from the site's Map, a Planner
// works out what to tell each neighbour in turn, and which of them get speech. It has no clock and does no
// I/O.
//
// Package directory makes the Map, and package intersite carries the Plan out. See ../intersite/DESIGN.md.
package branch
