// Package page serves the demonstration's page, and lets the visitor in at desks and on a phone.
//
// Every path begins with a secret key. Besides, a request that changes something is refused if a browser says that
// another page has made it. The scripts need no build; TypeScript checks them by their comments.
//
// Only the demonstration imports it.
package page
