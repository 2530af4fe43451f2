// Package incarnation keeps a restored copy of a site from taking the living site's place. Its Guard decides which
// connections of other sites become links. The record holds the rules and remembers the outcome; see "Two
// incarnations of a site" in fusion/relay/DESIGN.md. Imported by cmd and clients/field.
package incarnation
