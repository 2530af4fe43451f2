package queue

import "github.com/guantong-net/guantong/fusion/state/matter"

// Kind says why something needs a human. Programs that read the queue know the kinds by these names.
type Kind = matter.Kind

// The kinds. Package matter explains them.
const (
	SOS         = matter.SOS
	Plea        = matter.Plea
	Casualties  = matter.Casualties
	Zone        = matter.Zone
	Support     = matter.Support
	Order       = matter.Order
	CallOff     = matter.CallOff
	HeldWarning = matter.HeldWarning
	Signoff     = matter.Signoff
	Text        = matter.Text
	MissedCall  = matter.MissedCall
	Overdue     = matter.Overdue
	Unconfirmed = matter.Unconfirmed
	DarkSite    = matter.DarkSite
	Report      = matter.Report
	Deadline    = matter.Deadline
	Standing    = matter.Standing
	Said        = matter.Said
)
