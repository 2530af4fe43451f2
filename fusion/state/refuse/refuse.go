package refuse

import "github.com/guantong-net/guantong/fusion"

func Bad(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

func Missing(reason, detail string, args ...any) error {
	return fusion.E(fusion.NotFound, reason, detail, args...)
}

func Conflict(reason, detail string, args ...any) error {
	return fusion.E(fusion.Conflict, reason, detail, args...)
}
