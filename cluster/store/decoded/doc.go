// Package decoded keeps records decoded that are read again and again, such as users, groups and the tree of sites.
package decoded
