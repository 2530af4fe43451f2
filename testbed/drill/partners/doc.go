// Package partners is the drill in which a site works with a site of another tree, and with a partner's account.
//
// Both sites are real servers with the same numbers. Their link runs through a tap, which keeps every frame. The
// drill plants things that aren't disclosed, and searches the frames and the account's replies for them.
package partners
