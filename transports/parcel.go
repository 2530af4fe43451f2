package transports

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// ParcelLink is BundleLink as release b87ba9f had it. A bearer written for that release passes its links
// through FromParcelLink, and a program that uses links in that form gets them from AsParcelLink.
type ParcelLink interface {
	bundleConnection
	SendParcel(p bearer.Parcel) error
	ReceiveParcel(ctx context.Context) (bearer.Parcel, error)
}

// bundleConnection has the methods that are the same in ParcelLink and BundleLink.
type bundleConnection interface {
	Neighbour() fusion.Site
	Carries() []fusion.Site
	Profile() Profile
	Remote() string
	Clear() bool
	Outgoing() bool
	Done() <-chan struct{}
	Close(reason string)
}

// FromParcelLink adapts a link of the earlier form to BundleLink.
func FromParcelLink(l ParcelLink) BundleLink { return fromParcels{l} }

type fromParcels struct{ ParcelLink }

func (l fromParcels) SendBundle(b bearer.Bundle) error { return l.SendParcel(b.Parcel()) }

func (l fromParcels) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	p, err := l.ReceiveParcel(ctx)
	if err != nil {
		return bearer.Bundle{}, err
	}
	return bearer.BundleOf(p), nil
}

// AsParcelLink adapts a BundleLink to the earlier form.
func AsParcelLink(l BundleLink) ParcelLink { return asParcels{l} }

type asParcels struct{ BundleLink }

func (l asParcels) SendParcel(p bearer.Parcel) error { return l.SendBundle(bearer.BundleOf(p)) }

func (l asParcels) ReceiveParcel(ctx context.Context) (bearer.Parcel, error) {
	b, err := l.ReceiveBundle(ctx)
	if err != nil {
		return bearer.Parcel{}, err
	}
	return b.Parcel(), nil
}
