package refuse

import "github.com/guantong-net/guantong/fusion"

// Bad refuses an invalid request. reason is a code for programs; detail and args are formatted for people.
func Bad(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

// Missing refuses a request for an object that doesn't exist.
func Missing(reason, detail string, args ...any) error {
	return fusion.E(fusion.NotFound, reason, detail, args...)
}

// Conflict refuses a request that the object's present state doesn't allow.
func Conflict(reason, detail string, args ...any) error {
	return fusion.E(fusion.Conflict, reason, detail, args...)
}
