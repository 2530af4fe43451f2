// Package table has the tables of the record: the first octet of each key, and the tags that follow it. An octet is
// never used again for another kind of record.
package table
