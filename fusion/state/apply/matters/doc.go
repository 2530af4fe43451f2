// Package matters applies what changes a matter: the events of its parts at the end of each command, the dispatchers'
// own commands, hand-overs, and what other sites tell. Package state/matter has the rules.
package matters
