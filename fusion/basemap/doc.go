// Package basemap keeps and serves a site's base maps (底图): the built-in overview, files that administrators
// upload, and tile servers with their kept areas. Browsers get only Web Mercator in WGS 84.
//
// The record lists the files, and each node keeps them in a folder. A file begins as a job at one node: an
// upload, or an area that is fetched. The job checks the file, and only then enters it in the record. The
// other nodes copy it from any node that has it, and ask that node for single tiles until they are done.
//
// Package filesync transfers the ranges, and a files.Part resumes and verifies a copy. But the maps are not in the
// store of attachments, nor on filesync's list of lacking files:
//   - That store may be encrypted, whereas SQLite must open a map by its path.
//   - It reads a whole file before it opens it, and sets a damaged one aside. A map has up to 50 GB, and most tiles
//     of a damaged one are good.
//   - Two maps would keep both of filesync's workers from recordings for hours.
//
// clients/api serves a Library, and cmd/server connects it to the other nodes.
package basemap
