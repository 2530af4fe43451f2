// Package directory answers what the switchboard, floor control, telephones and cameras ask about the site:
// which groups, units and positions there are, who may talk where, and which trunk carries a call. The answers
// come from the site's record and from the configuration.
//
// Live traffic can't wait for a store. So the groups, and the sites that share them, are read beforehand, and
// again by Refresh when they change.
package directory
