package enrolment

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// CallOf returns the call of a phone that was once enrolled here. It may be revoked by now, its user disabled, or its
// enrolment lost in a restore. A thief may have it, so it counts as unverified.
func (e *Enrolments) CallOf(by *dispatch.Actor, request fusion.ID, q wire.PhoneAlert) (help.Call, error) {
	const maxName = 60 // octets
	if !e.wasEnrolled(q.ID, q.Secret) {
		return help.Call{}, cmp.Or(e.Phones.Guesses.CountWrong(by.Address, "phone"), error(errPhoneUnknown))
	}
	c := help.Call{ID: request.Derive("call of " + q.ID.String()), Device: "ended phone " + q.ID.String(),
		Key: q.Key, Text: q.Text, Note: help.LoggedOut}
	name := fusion.Label(q.Name, maxName)
	p, _ := state.Find(e.Record, (*state.View).EnrolledPhone, q.ID)
	if unit, known := state.Find(e.Record, (*state.View).Unit, p.Unit); known {
		c.Unit, name = unit.Number, unit.Label()
	}
	// The phone sends the texts of one stretch of time together, a line each.
	c.Belongs = q.Text != "" && (slices.ContainsFunc(strings.Split(q.Text, "\n"), help.MayBe) || e.isCalling(c))
	c.Claims = "手机 " + name // "phone"
	if q.Lat != nil && q.Lon != nil && !input.NoFix(*q.Lat, *q.Lon) {
		c.Lat, c.Lon = q.Lat, q.Lon
	}
	if minutes := min(q.Age, dispatch.MaxAge.Milliseconds()) / time.Minute.Milliseconds(); minutes > 0 {
		c.Note = fmt.Sprintf("%d 分钟前发出。%s", minutes, c.Note) // "sent … minutes ago"
	}
	return c, nil
}

// isCalling reports whether a phone, or its person by any other way, has an open call for help.
func (e *Enrolments) isCalling(c help.Call) bool {
	isOfPhone := func(a state.Alert) bool { return a.Device == c.Device }
	calling, err := state.Look(e.Record, func(v *state.View) (bool, error) {
		return kv.Ask(v.Reader(), func(r kv.Source) bool {
			m, open := matter.OpenAbout(r, matter.AboutPerson(c.Unit, "", matter.AlertObject, c.ID, ""))
			return (open && m.Kind.RisksLife()) || slices.ContainsFunc(state.OpenAlerts(r), isOfPhone)
		})
	})
	return calling || err != nil // the phone deletes the text, so in doubt a human reads it
}

// wasEnrolled checks a secret by the record, and else by making it anew: the record may have forgotten the phone.
func (e *Enrolments) wasEnrolled(phone fusion.ID, secret string) bool {
	stored, _ := state.Find(e.Record, (*state.View).PhoneSecret, phone)
	if sum := sha256.Sum256([]byte(secret)); subtle.ConstantTimeCompare(sum[:], stored) == 1 {
		return true
	}
	given, err := e.PhoneSecret(phone)
	return err == nil && subtle.ConstantTimeCompare([]byte(given), []byte(secret)) == 1
}
