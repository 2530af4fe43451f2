// Package spreadsheet reads tables saved by Excel and WPS: .xlsx workbooks, and CSV in any of their encodings
// and with any of their separators.
//
// It returns one row at a time, with the row numbers that the spreadsheet shows. It writes nothing to the
// disk, because such lists contain telephone numbers. DESIGN.md explains why no library is used.
package spreadsheet
