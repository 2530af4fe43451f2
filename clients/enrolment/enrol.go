package enrolment

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// Enrolments enrols the phones that show a code.
type Enrolments struct {
	Phones         *Phones
	Book           *Book
	People         *People
	Record         state.Record
	Now            func() time.Time
	Commit         *dispatch.Committer
	Secret         dispatch.Secret
	Texts          *Texts
	UndialledTeams bool
	Emergency      func() emergency.Plan

	numbers teamNumbers
}

// PhoneID returns the ID of the phone that a request enrols. Lists show it, so it hides the request's ID,
// which yields the secret.
func PhoneID(request fusion.ID) fusion.ID { return request.Derive("phone") }

const defaultPhoneName = "手机" // "phone"

// Enrol enrols a phone under an ID, with a code that Codes.Open has found.
func (e *Enrolments) Enrol(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, i OpenedCode, q wire.PhoneRequest,
) (p state.EnrolledPhone, err error) {
	if err := i.UsableAt(state.MillisOf(e.Now())); err != nil {
		return p, err
	}
	x := state.PhoneEnrolling{Code: i.hash, Name: cmp.Or(strings.TrimSpace(q.Name), defaultPhoneName), Person: i.Person}
	if i.ForTeam() {
		if err := e.identifyMember(&x, id, q); err != nil {
			return p, err
		}
	}
	if q.Replaces != nil {
		old, err := e.Phones.Authenticate(ctx, by, *q.Replaces)
		if err == nil {
			err = e.People.checkNotInCall(old.Unit.Number)
		}
		if err != nil {
			return p, err
		}
		x.Replaces = q.Replaces.ID
	}
	secret, err := e.PhoneSecret(id)
	if err != nil {
		return p, err
	}
	sum := sha256.Sum256([]byte(secret))
	x.Secret = sum[:]
	if err := e.Commit.Propose(ctx, by, id, command.PhoneEnrol, x); err != nil {
		return p, err
	}
	p, err = state.Look(e.Record, func(v *state.View) (state.EnrolledPhone, error) { return v.EnrolledPhone(id) })
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		// The record took the command for a repetition of another one with this ID, and added no phone.
		err = fusion.E(fusion.Conflict, "id_taken", "this request ID belongs to an earlier request")
	}
	return p, err
}

// PhoneSecret derives the secret with which a phone logs in, so that a repeated request gets the same one.
func (e *Enrolments) PhoneSecret(id fusion.ID) (string, error) {
	var raw [32]byte
	if _, err := io.ReadFull(e.Secret.Rand(id, "phone"), raw[:]); err != nil {
		return "", fmt.Errorf("make a phone's secret: %w", err)
	}
	return base64.RawURLEncoding.EncodeToString(raw[:]), nil
}

// identifyMember completes the enrolment of a phone with a team's code.
func (e *Enrolments) identifyMember(x *state.PhoneEnrolling, phone fusion.ID, q wire.PhoneRequest) (err error) {
	if x.Name = input.Visible(q.Name); x.Name == "" {
		return fusion.E(fusion.BadRequest, "name_missing", "say your name: the others in the group see it")
	}
	found, err := e.Book.Find(q)
	if err != nil {
		return err
	}
	returning, err := e.returningMember(x.Name, found.Mobile)
	switch {
	case err != nil:
		return err
	case (q.Proof != "" || q.Claim) && found.Person.Number == 0:
		return ErrNotInBook
	case q.Proof != "":
		x.Name, x.Person = defaultPhoneName, found.Person.Number
		return e.Texts.checkProof(phone, x.Person, q.Proof)
	case q.Claim: // the mobile stays with the person in the book, or a warning would ring it twice
		x.Claim = found.Person.Number
	case returning.Unit != 0: // anybody can type a name, so a dispatcher decides who gets that person's messages
		if x.Claim = returning.Unit; !slices.Contains(returning.Mobiles, found.Mobile) {
			x.Mobile = found.Mobile
		}
	case found.nameInUse:
		return fusion.E(fusion.Conflict, "name_in_use",
			"this name is in use: give the mobile that the address book has, or add your village to the name")
	default:
		x.Mobile = found.Mobile
	}
	x.SelfNamed = true
	x.Numbers, err = e.numbers.next(e)
	return err
}

// returningMember finds a team's member of this name whose phone was revoked. The mobile tells namesakes apart.
func (e *Enrolments) returningMember(name, mobile string) (state.Contact, error) {
	return state.Look(e.Record, func(v *state.View) (best state.Contact, _ error) {
		awaiting, err := v.AwaitingPhones(state.MillisOf(e.Now()))
		for _, u := range awaiting {
			if nameKey(u.Name) != nameKey(name) {
				continue
			}
			contact, contactErr := v.Contact(u.Number)
			if err = cmp.Or(err, contactErr); best.Unit == 0 || slices.Contains(contact.Mobiles, mobile) {
				best = state.Contact{Unit: u.Number, Mobiles: contact.Mobiles}
			}
		}
		return best, err
	})
}
