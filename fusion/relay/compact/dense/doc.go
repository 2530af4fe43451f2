// Package dense shortens canonical CBOR for thin bearers, without knowing its schema. So a new kind of op needs no
// code here.
//
// Times count from the op's own, coordinates are decimals, and a value that has occurred before is named by its
// index. All texts go through the text coder together, so that one helps to predict the next.
//
// Read returns the octets that Write was given. No input makes it panic or exceed its limits. The code is part of the
// frames between sites: a change needs a new rule of package compact, which uses it.
package dense
