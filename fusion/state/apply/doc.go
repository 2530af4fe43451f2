// Package apply turns one command of a site's log into changes and events. It has the machine, and the subjects that all
// others build on: sites, people, groups, messages, alerts, orders and exercises. The other subjects are in the packages
// below it, and package rulebook lists them all.
//
// Apply is pure. A command carries its time, IDs and random numbers, so every node that applies the same log comes to
// the same bytes. Package cluster applies the commands of a site, and clients/field those of a field terminal.
//
// Begin with subject.go, machine.go, change.go and hooks.go. See ../DESIGN.md. One command may write only so much, so
// long work asks c.Roomy() and leaves the rest to later commands. A "thin" link is a slow one, such as Beidou.
package apply
