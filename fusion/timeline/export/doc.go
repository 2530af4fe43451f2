// Package export writes a timeline into a ZIP file whose folder opens in any browser, without a server, and checks
// such a folder. A signed manifest lists every file with its hash, so a change, an addition or a removal shows.
//
// clients/api writes exports, and "guantong export verify" checks them.
package export
