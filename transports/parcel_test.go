package transports_test

import (
	"context"
	"errors"
	"reflect"
	"testing"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/transports"
)

// echoLink implements ParcelLink, the interface of release b87ba9f. It receives the last parcel that it sent.
type echoLink struct {
	transports.ParcelLink
	last relay.Parcel
	err  error
}

func (e *echoLink) SendParcel(p relay.Parcel) error                     { e.last = p; return e.err }
func (e *echoLink) ReceiveParcel(context.Context) (relay.Parcel, error) { return e.last, e.err }

func TestLinksOfTheEarlierFormCarryBundlesAndAnswers(t *testing.T) {
	old := new(echoLink)
	link := transports.FromParcelLink(old)
	roundTrip := transports.AsParcelLink(link)
	for kind, answer := range map[relay.ParcelKind]bearer.Answer{
		relay.ParcelBundle: bearer.NoAnswer, relay.ParcelTaken: bearer.Taken,
		relay.ParcelLater: bearer.Later, relay.ParcelRefused: bearer.Refused,
	} {
		parcel := relay.Parcel{Kind: kind, Transfer: 7, Bundle: []byte{1}}
		if err := roundTrip.SendParcel(parcel); err != nil || !reflect.DeepEqual(old.last, parcel) {
			t.Errorf("sent %v as %v: %v", parcel, old.last, err)
		}
		want := bearer.Bundle{Answer: answer, Transfer: 7, Data: []byte{1}}
		if got, err := link.ReceiveBundle(t.Context()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("received %v as the bundle %v: %v", parcel, got, err)
		}
		if got, err := roundTrip.ReceiveParcel(t.Context()); err != nil || !reflect.DeepEqual(got, parcel) {
			t.Errorf("received %v as %v: %v", parcel, got, err)
		}
	}
	old.err = transports.ErrClosed
	if _, err := roundTrip.ReceiveParcel(t.Context()); !errors.Is(err, transports.ErrClosed) {
		t.Errorf("a closed link gives %v", err)
	}
}
