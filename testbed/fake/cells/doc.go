// Package cells simulates the cells of a public mobile network. All telephones in a cell share one IP
// address. A cell may go dark without notice. Then its telephones find another cell after some seconds, as
// real ones do. Their open connections are lost, and neither end is told.
//
// It simulates TCP connections only. Imported by the drills.
package cells
