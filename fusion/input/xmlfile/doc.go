// Package xmlfile reads an XML file from outside into a tree, in any encoding in which people save it.
//
// It refuses DTDs and all entities but XML's own five, so a file can neither expand nor refer to another one.
// Size, depth and the number of elements are limited. The readers of warnings use it.
package xmlfile
