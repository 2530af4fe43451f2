// Package renumber gives a stopped site another number, record by record.
package renumber
