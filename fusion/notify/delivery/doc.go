// Package delivery tells how far a message, an order, a report or a plan's step has come with each of its
// recipients, and names those who aren't reached.
//
// Nothing is stored: a Reader computes it from the record, the links and presence. Only a receipt from the
// other end makes something delivered or confirmed. The API, the situation screen and a plan's review use it.
package delivery
