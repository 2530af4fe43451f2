// Package tree says which sites make up a province, and by which neighbour each is reached.
//
// A site signs two statements: its Roll names the sites below it with their keys, and its Links name the
// neighbours that it reaches. Build follows the rolls down from the root, and FindRoutes weighs the links.
//
// The package does no I/O. The record keeps the statements and passes them on. See DESIGN.md.
package tree
