package partner

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/state"
)

// Sight is a partner's picture, with what the server needs to act on it. Only Picture may go to the partner.
type Sight struct {
	Picture Picture
	Partner state.Partner
	Groups  map[fusion.ID]fusion.Number // our number for each of the picture's groups
	// Since has for each of the picture's groups the time from which its messages are disclosed.
	Since map[fusion.ID]state.Millis
	Added map[fusion.ID]bool // the groups that a device has as a member
	// Speech has the disclosure by which each group's speech is disclosed.
	Speech map[fusion.ID]fusion.ID

	notices map[fusion.ID]state.Notice // of the picture's warnings
	writers map[fusion.ID]fusion.ID    // the partner's devices that wrote the picture's messages
}

// WrittenBy reports whether one of the picture's messages came from a device of the partner.
func (s Sight) WrittenBy(x DisclosedMessage, d state.TAKDevice) bool {
	if writer, named := s.writers[x.ID]; named {
		return writer == d.ID
	}
	return x.From == OpaqueID(s.Partner, "unit", s.Partner.Unit) && frozenWriterByText(x.Text, d.Name)
}

// frozenWriterByText serves messages that name no Writer.
func frozenWriterByText(text, name string) bool { return strings.HasPrefix(text, name+"：") }

// See returns all that a partner may see now. It returns nothing if any part of the record can't be read.
func See(v *state.View, partner fusion.ID, now state.Millis) (Sight, error) {
	return seeAs(v, state.TAKDevice{Partner: partner}, now)
}

// seeAs adds the temporary groups of one of the partner's devices.
func seeAs(v *state.View, device state.TAKDevice, now state.Millis) (Sight, error) {
	p, partnerErr := v.Partner(device.Partner)
	site, siteErr := v.Site()
	disclosures, listErr := v.Disclosures()
	if err := cmp.Or(partnerErr, siteErr, listErr); err != nil {
		return Sight{}, err
	}
	s := &survey{view: v, now: now, Sight: Sight{Partner: p, Picture: Picture{Site: site.Name},
		Groups: map[fusion.ID]fusion.Number{}, Since: map[fusion.ID]state.Millis{}, Added: map[fusion.ID]bool{},
		Speech: map[fusion.ID]fusion.ID{}}}
	for _, d := range disclosures {
		if d.Partner == p.ID && d.InForce(now) {
			s.scopes = append(s.scopes, s.resolve(d))
			s.Picture.Until = max(s.Picture.Until, d.Until)
		}
	}
	s.addGroupsOf(device)
	s.findPartners()
	pic := &s.Picture
	pic.Groups, pic.Incidents, pic.Warnings = capped(s, s.groups()), capped(s, s.incidents()), capped(s, s.warnings())
	pic.Locations, pic.Alerts = capped(s, s.locations()), capped(s, s.alerts())
	pic.Annotations, pic.Messages = capped(s, s.annotations()), capped(s, s.messages())
	if p.Kind == state.PartnerAccount {
		pic.Direct = append(s.direct(p.Unit, p.At), s.ordersToDevices()...)
		slices.SortStableFunc(pic.Direct, byTime)
	}
	if s.err != nil {
		return Sight{}, fmt.Errorf("compute a partner's picture: %w", s.err)
	}
	return s.Sight, nil
}

// OpaqueID returns the ID by which a partner knows a thing. The key is its ID or number here, and kind is one of:
// group, incident, unit, alert, annotation, warning, message.
func OpaqueID(p state.Partner, kind string, key fmt.Stringer) fusion.ID {
	mac := hmac.New(sha256.New, p.Salt)
	mac.Write([]byte(kind + " " + key.String()))
	return fusion.ID(mac.Sum(nil)[:len(fusion.ID{})])
}

// longNumber has a group for coordinates and dates, which helpers need.
var longNumber = regexp.MustCompile(`(\d{2,3}\.\d{1,8}\b|20\d\d-\d\d-\d\d\b)|\+?\d(?:[ -]?\d){6,}`)

// MaskNumbers hides what mask.Text does, and all other telephone numbers. It is for names, which are numbers for
// callers, and for texts that the server may have written.
func MaskNumbers(text string) string {
	return mask.Text(longNumber.ReplaceAllStringFunc(text, func(found string) string {
		return cmp.Or(longNumber.FindStringSubmatch(found)[1], "***")
	}))
}

// survey is one run of See.
type survey struct {
	Sight
	view   *state.View
	now    state.Millis
	scopes []scope
	err    error

	devices  []state.TAKDevice
	former   []state.TAKDevice      // ended ones, which have left drawings or alerts
	others   map[fusion.Number]bool // the devices of other partners
	accounts map[fusion.Number]bool // the units of all accounts, and of their devices
}

// note keeps an error for the end. A missing object is none: it just isn't shown.
func (s *survey) note(err error) (found bool) {
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		s.err = errors.Join(s.err, err)
	}
	return err == nil
}

func (s *survey) id(kind string, key fmt.Stringer) fusion.ID { return OpaqueID(s.Partner, kind, key) }

// scopesOf returns the scopes that disclose a kind.
func (s *survey) scopesOf(k state.DisclosedKind) []scope {
	return slices.DeleteFunc(slices.Clone(s.scopes), func(x scope) bool { return !x.Has(k) })
}

// capped keeps the end of a list that is too long. It never returns nil, which JSON would show as null.
func capped[T any](s *survey, list []T) []T {
	s.Picture.Incomplete = s.Picture.Incomplete || len(list) > MaxItems
	return append([]T{}, list[max(0, len(list)-MaxItems):]...)
}
