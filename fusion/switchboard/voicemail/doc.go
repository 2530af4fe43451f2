// Package voicemail turns what a telephone's user has said into a message, for a site that no live way reached.
// A Box keeps the speech on this node's disk from the first second until the record or the outbox has it.
package voicemail
