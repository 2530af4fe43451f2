// Package nodes applies the commands by which a site's nodes join, change their role and leave.
package nodes
