// Package roster reads lists of people (通讯录) as offices keep them: a CSV file or a workbook with titles, merged
// cells, totals, headings in many words, several people in a row and a sheet for each township. It names
// whatever it leaves out. An Import compares a list with the record, and commits the difference.
// Package imports gives it the user's rights. An Export writes the list that an Import takes back unchanged.
//
// Lists come from outside. They are read only up to limits, and a bad one gives a fusion.Error with BadRequest.
package roster
