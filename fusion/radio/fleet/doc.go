// Package fleet knows the single radios of a site's radio systems: whose they are, which are switched on, and what a
// dispatcher can do with each. A gateway keeps a Roll of its system, and every node sees all rolls.
//
// Invariants:
//
//   - Only stuns are recorded. A radio system knows the rest best, and tells it again after each start.
//   - A stun is owed from the dispatcher's order until the radio confirms it, or somebody revives the radio.
//   - A command succeeds only if the radio has answered.
//   - Memory is limited, however many numbers a system invents.
//
// The gateways under transports, package api and cmd use this package.
package fleet
