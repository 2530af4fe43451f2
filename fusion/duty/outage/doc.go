// Package outage records in the duty log which nodes and links to other sites have failed, and when they work
// again. A later inquiry finds there what couldn't be reached at the time.
//
// Only the leading node writes. A new leader continues from the last entries in the log.
//
// Downtimes records for reviews when the whole site was down.
package outage
