// Package conferences applies the commands of conferences, also of those that several sites share.
package conferences
