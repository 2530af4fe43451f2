// Package ledger keeps the account between this site and the others: which ops each of them is still owed,
// which of ours they have acknowledged, which of theirs have come, and which letters are on their way through
// this site.
//
// The state machine uses a Ledger while it applies a command, and implements Host for it. It decides what an
// op says and what it means; the ledger sees to it that each op arrives once. Package relay
// reads the account through View. See DESIGN.md.
package ledger
