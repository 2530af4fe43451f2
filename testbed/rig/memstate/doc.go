// Package memstate is the record of a site in memory, for tests of packages that read and write it. It applies
// commands as a node does, without a cluster.
package memstate
