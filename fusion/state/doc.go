// Package state is the record, the replicated state of a site, as its readers see it: the types of its objects and
// commands, their keys, and View, which answers queries. Package apply and those below it change the record.
//
// Many names here are exported only for those packages. Other programs can rely on what PACKAGES.md promises. See
// DESIGN.md.
package state
