// Package tak serves ATAK, iTAK, WinTAK and other Cursor-on-Target programs over TLS. It never passes an event on:
// it turns what a device sends into changes of the record, and the record into events. Package appaccount gives
// each device its rights. See DESIGN.md.
package tak
