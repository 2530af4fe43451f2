// Package sites applies the commands by which sites keep in touch: their conditions, their key contacts, the envelopes
// on a stick, and a dispatcher's moves in the line for a thin link.
package sites
