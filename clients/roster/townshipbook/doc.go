// Package townshipbook keeps a township's address book in step with its part of the county's. The county tells new and
// changed people, and the township takes over just the fields that have changed, so its own corrections stay. Nobody is
// deleted that way: a county's faulty import mustn't empty a township's book.
//
// The server runs a Keeper, and a join code calls Take for the first people.
package townshipbook
