package switchboard

import "github.com/guantong-net/guantong/fusion"

// destination is what a dialled text leads to. The zero value means that this site has no such number.
type destination struct {
	kind   DestKind
	number fusion.Number
	digits string   // for ToEmergency: the emergency number
	trunks []string // for ToEmergency: the trunks that lead there, the best first
}

// destination resolves a dialled text. Every way of dialling uses it, so that an emergency number leads
// outside whatever the site has under the same digits.
func (s *Switchboard) destination(dialled string) destination {
	if digits, trunks := s.deps.Directory.Emergency(dialled); digits != "" {
		return destination{kind: ToEmergency, digits: digits, trunks: trunks}
	}
	kind, n, ok := s.deps.Directory.Resolve(dialled)
	if far := s.farNumber(dialled); far != 0 && (kind == ToUnit || isDutyRoom(far)) {
		return destination{kind: ToSite, number: far}
	}
	if !ok || n.Undialled() { // an outside number may have the same digits
		return destination{}
	}
	return destination{kind: kind, number: n}
}

// isEmergency reports whether a dialled text leads to an emergency number.
func (s *Switchboard) isEmergency(dialled string) bool {
	digits, _ := s.deps.Directory.Emergency(dialled)
	return digits != ""
}

// consoleDestination resolves a number or digits from a console. A full number was chosen from a list and is
// taken literally; a short one was typed.
func (s *Switchboard) consoleDestination(n fusion.Number, digits string) destination {
	switch {
	case digits != "": // an outside number, even if this site has the same digits
		if d := s.destination(digits); d.kind == ToEmergency {
			return d
		}
		return destination{}
	case n.InBook(): // an entry of the address book is no number of this site
		return destination{}
	case !n.Addressable(): // a short number
		return s.destination(n.String())
	}
	kind, _, ok := s.deps.Directory.Resolve(n.String())
	if (kind == ToUnit || (!ok && !s.isEmergency(n.String()))) && s.atOtherSite(n) {
		return destination{kind: ToSite, number: n}
	}
	if !ok {
		return s.destination(n.String()) // emergency numbers may have five digits, too
	}
	return destination{kind: kind, number: n}
}
