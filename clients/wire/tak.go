package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// TAKDevices lists the devices that speak Cursor on Target.
type TAKDevices struct {
	Address  string          `json:"address,omitempty"` // host:port; empty: this node has no TAK gateway
	Items    []TAKDeviceInfo `json:"items"`
	Partners []TAKPartner    `json:"partners"` // those that may have devices
}

// TAKDeviceInfo is a device that may connect.
type TAKDeviceInfo struct {
	state.TAKDevice
	Online bool `json:"online"`
}

// TAKPartner names a partner.
type TAKPartner struct {
	ID   fusion.ID `json:"id"`
	Name string    `json:"name"`
}

// TAKRequest asks for a new device's data package. It has one of Unit, Partner and Feed.
type TAKRequest struct {
	Name    string        `json:"name"`
	Unit    fusion.Number `json:"unit,omitempty"` // one of the site's people, who has a user
	Partner fusion.ID     `json:"partner,omitzero"`
	Feed    bool          `json:"feed,omitempty"`
}

// TAKPackage lets one device connect. It is given only once.
type TAKPackage struct {
	ID  fusion.ID `json:"id"`
	ZIP []byte    `json:"zip"`
	// Mumble lets a partner's device talk. It is missing if this node serves no Mumble apps.
	Mumble *MumbleLink `json:"mumble,omitempty"`
}

// FeedTargets is what the Cursor-on-Target feeds report now.
type FeedTargets struct {
	Feeds     []Feed       `json:"feeds"`
	Items     []FeedTarget `json:"items"`
	Unreached []string     `json:"unreached,omitempty"` // nodes whose targets are missing
}

// Feed is a source of targets.
type Feed struct {
	ID     fusion.ID `json:"id"`
	Name   string    `json:"name"`
	Online bool      `json:"online"`
}

// FeedTarget is something that others track, such as an aircraft.
type FeedTarget struct {
	Feed   fusion.ID    `json:"feed"`
	UID    string       `json:"uid"` // the feed's own
	Name   string       `json:"name"`
	Lat    float64      `json:"lat"` // WGS 84 degrees
	Lon    float64      `json:"lon"`
	Height *float64     `json:"height_m,omitempty"` // above the ellipsoid
	Course *float64     `json:"course,omitempty"`   // degrees from north
	At     state.Millis `json:"at"`                 // when it arrived
	Stale  state.Millis `json:"stale"`              // when it is dropped
}
