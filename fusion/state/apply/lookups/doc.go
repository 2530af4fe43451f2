// Package lookups applies the commands of a search in the address books of the sites below.
package lookups
