// Package board keeps the problems of all nodes of a site in one list, and reports its changes to administrators.
package board
