// Package fusion holds the domain's basic types: object IDs, dialling numbers, precedence, roles,
// and errors classified by who is at fault.
//
// All other packages of Guantong use these types, so the package imports the standard library only
// and anyone may import it. Its types are plain values: comparable, safe to copy, usable as map keys.
package fusion
