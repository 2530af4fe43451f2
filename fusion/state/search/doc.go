// Package search indexes messages by pairs of neighbouring characters, and finds them. Chinese thus needs no
// word segmentation, and every node comes to the same index.
//
// Package state/apply adds and removes messages, and package state finds them. See DESIGN.md.
package search
