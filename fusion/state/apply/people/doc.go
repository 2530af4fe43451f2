// Package people applies the commands of an address book's import, of what people say that they are doing, and of a
// person's erasure.
package people
