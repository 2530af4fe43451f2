// Package sketch makes the small forms in which speech and photos cross thin links. The other site shows a sketch until
// it has the original. See "Photos and speech" in ../THIN.md.
//
// Run sends the bursts that another site didn't hear live, while the link is idle. Each goes to a site once, and
// old ones wait for a link that carries recordings. Files sends the sketches of attachments, which the record owes.
package sketch
