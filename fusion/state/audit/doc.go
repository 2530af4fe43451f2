// Package audit verifies the audit log. The log is a chain: each entry contains the hash of the one before.
//
// Entries are numbered by Seq without gaps. Prev is the hash of the entry before, and Hash is the hash of the
// entry's canonical form (state.Audit.Digest). If retention has deleted the oldest entries, a later entry of
// the chain itself confirms that. To detect entries missing at the end, compare the chain with a checkpoint
// (Head) that is kept elsewhere.
package audit
