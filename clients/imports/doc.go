// Package imports runs the imports of people (导入通讯录). Package roster reads a list and compares it with the
// record. This package keeps the list meanwhile, works in the background, and hands out the account sheets.
//
// An uploaded list is only in the memory of the node that received it. Once its import has begun, the record has
// the progress and the account sheets, so any node can show those.
//
// Invariants:
//   - A node keeps at most three lists, and drops those that nobody asks for.
//   - Each batch of rows is imported with the rights that its user has at that moment.
//   - No password is kept. It is made again for its account sheet, until that is marked as printed.
//
// clients/api serves a Service.
package imports
