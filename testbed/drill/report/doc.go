// Package report writes the results of a drill as one page that a person can read, print and mail: checks,
// figures, a timeline of events and links, and the distribution of delays.
//
// Invariants:
//   - The page is a single file without scripts and external resources, so that it opens without a network.
//   - All text from outside is escaped. If there are too many events or values, the page omits some and
//     says so.
//   - Headings are Chinese. Names and texts are those of the drill.
//
// Only testbed imports it.
package report
