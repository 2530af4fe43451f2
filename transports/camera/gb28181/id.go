package gb28181

import "strings"

// ID identifies a device, a camera or a platform by 20 digits: 8 for the place, 2 for the industry, 3 for the
// type, 1 for the network and 6 for the device (GB/T 28181-2022 annex E). Folders of a catalogue may have
// only the 2 to 8 digits of a place.
type ID string

// Types of IDs.
const (
	typeCamera   = "131"
	typeIPCamera = "132"
	typeMobile   = "138"
	typeOther    = "139"

	typePlatform            = "200"
	typeBusinessGroup       = "215"
	typeVirtualOrganisation = "216"
)

// Valid reports whether it can be the ID of a device, a camera or a platform.
func (id ID) Valid() bool { return len(id) == 20 && strings.Trim(string(id), "0123456789") == "" }

// kind returns the three digits of the type, or "" for an invalid ID.
func (id ID) kind() string {
	if !id.Valid() {
		return ""
	}
	return string(id[10:13])
}

// isCamera reports whether a catalogue entry is a camera.
func (id ID) isCamera() bool {
	switch id.kind() {
	case typeCamera, typeIPCamera, typeMobile, typeOther:
		return true
	}
	return false
}

// isFolder reports whether a catalogue entry contains others. The short IDs of places count too.
func (id ID) isFolder() bool {
	switch id.kind() {
	case typePlatform, typeBusinessGroup, typeVirtualOrganisation:
		return true
	}
	return len(id) >= 2 && len(id) <= 8 && strings.Trim(string(id), "0123456789") == ""
}

// Domain returns the host part of the ID's SIP address: its first ten digits.
func (id ID) Domain() string { return string(id[:min(len(id), 10)]) }
