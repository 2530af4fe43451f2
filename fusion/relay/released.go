package relay

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// Transports written for release b87ba9f find these types here. New ones import package bearer.
type (
	Profile    = bearer.Profile
	Live       = bearer.Live
	Parcel     = bearer.Parcel
	ParcelKind = bearer.ParcelKind
)

// The kinds of parcels. A parcel is a whole bundle, or the answer to one.
const (
	ParcelBundle  = bearer.ParcelBundle
	ParcelTaken   = bearer.ParcelTaken
	ParcelLater   = bearer.ParcelLater
	ParcelRefused = bearer.ParcelRefused
)

// ForeignNeighbour is bearer.ForeignNeighbour, for transports written for release b87ba9f.
func ForeignNeighbour(node string) fusion.Site { return bearer.ForeignNeighbour(node) }
