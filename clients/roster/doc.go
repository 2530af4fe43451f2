// Package roster reads lists of people (通讯录) as offices keep them: a CSV file or a workbook with titles, merged
// cells, totals, headings in many words, several people in a row and a sheet for each township. It names
// whatever it leaves out. It knows nothing of the record: clients/api compares a list with that and imports it.
//
// Lists come from outside. They are read only up to limits, and a bad one gives a fusion.Error with BadRequest.
package roster
