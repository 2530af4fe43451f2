// Package basemap keeps and serves a site's base maps (底图): the built-in overview, files that administrators
// upload, and tile servers with their kept areas. Browsers get only Web Mercator in WGS 84.
//
// The record lists the files, and each node keeps them in a folder. A file begins as a job at one node: an
// upload, or an area that is fetched. The job checks the file, and only then enters it in the record. The
// other nodes copy it from any node that has it, and ask that node for single tiles until they are done.
//
// Package filesync doesn't copy the maps. Its files may be encrypted, whereas SQLite must open a map by its path.
//
// clients/api serves a Library, and cmd/server connects it to the other nodes.
package basemap
