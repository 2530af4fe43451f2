// Package rosterfile reads duty rosters (值班表) from spreadsheets, in the layouts in which offices write them.
package rosterfile
