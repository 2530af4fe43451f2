package bearer

// Parcel is the form that Bundle had in release b87ba9f. Only transports.ParcelLink uses it.
type Parcel struct {
	Kind     ParcelKind
	Transfer uint64
	Bundle   []byte
}

// ParcelKind says whether a Parcel is a bundle, or which answer to one.
type ParcelKind uint8

// The kinds of parcels.
const (
	ParcelBundle  = ParcelKind(NoAnswer + 1)
	ParcelTaken   = ParcelKind(Taken + 1)
	ParcelLater   = ParcelKind(Later + 1)
	ParcelRefused = ParcelKind(Refused + 1)
)

// Parcel returns the bundle in its earlier form.
func (b Bundle) Parcel() Parcel {
	return Parcel{Kind: ParcelKind(b.Answer + 1), Transfer: b.Transfer, Bundle: b.Data}
}

// BundleOf returns a parcel in the present form.
func BundleOf(p Parcel) Bundle {
	return Bundle{Transfer: p.Transfer, Answer: Answer(p.Kind - 1), Data: p.Bundle}
}
