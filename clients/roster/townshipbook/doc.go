// Package townshipbook keeps a township's address book in step with its part of the county's. The county tells new and
// changed people, and the township takes over just the fields that have changed, so its own changes stay. The people
// whom it adds, and its corrections of telephone numbers, go up. Nobody is deleted either way: a faulty import mustn't
// empty another site's book.
//
// The server runs a Keeper, and a join code calls Take for the first people.
package townshipbook
