package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Hooks let a subject add its work to another subject's commands, which needn't know it. Each field is one moment, such
// as "a group has ended". A subject registers a function with Do, and those run in the order of the rulebook.
type Hooks struct {
	MessagePosting  hook[*state.Message] // our message is checked, and may still be changed
	MessageComing   hook[*state.Message] // the same for another site's message
	MessageNumbered hook[state.Message]  // any message has its place in the record, but isn't stored yet
	MessagePosted   hook[state.Message]  // our message is stored, but not yet sent
	MessageSent     check[state.Message]
	MessageCame     pairCheck[state.Message, fusion.Site] // another site's message is stored
	MessageCarried  pair[fusion.ID, tree.Set]             // our message has set out for some sites, or has arrived there
	MessageDropped  hook[state.Message]
	// AuthorOfAnswer names the user for whom another site writes a message in the name of one of our units.
	AuthorOfAnswer func(*Change, state.MessageOp, *op.Op) (string, error)

	AlertEnded      hook[state.Alert]
	AlertEndedAgain hook[state.AlertChange]      // somebody clears an alert that is cleared already
	OrderCalledOff  pair[state.RollCall, string] // the order (a RollCall), and the call-off's text
	CallOffGoesOn   hook[state.RollCall]         // repeated in later commands until all is done
	IncidentChanged pair[state.Incident, uint8]  // with its level before
	// ForgetIncident deletes what belongs to an old incident, and reports whether all is gone.
	ForgetIncident func(*Change, fusion.ID) bool

	ExerciseEnding step
	ExerciseEnded  hook[state.Exercise]
	// ExerciseCleanUp may return work that has to wait until the exercise's orders are called off.
	ExerciseCleanUp []func(*Change, state.Exercise) (last func())

	MemberJoining check[state.Member]
	GroupUnshared pair[fusion.Number, fusion.Site]
	GroupEnding   hook[fusion.Number]
	GroupEnded    hook[fusion.Number]

	OwnFix         hook[state.Fix]
	ForeignFix     hook[state.Fix]
	MobilesChanged pair[fusion.Number, bool]       // the unit, and whether a mobile number was removed
	UnitsMerged    pair[fusion.Number, state.Unit] // from, into
	UnitDeleted    hook[fusion.Number]
	PersonErased   hook[fusion.Number]

	SecretChanging hook[state.UserSecret]
	LoginsEnded    hook[string]                                   // the user is disabled or deleted, or has a new password
	PhoneReplaced  pair[state.EnrolledPhone, state.EnrolledPhone] // old, new
	UserDeleted    hook[string]
	Audited        hook[state.Audit]

	BurstHeard    pair[state.HeardOp, tree.Set] // with the sites that have heard the burst
	RecordingLost hook[fusion.ID]

	SiteEnrolled      pair[fusion.Site, state.Millis] // with the time when it was last cut out (revoked), or 0
	SiteMet           hook[state.Meeting]
	SiteCutOut        hook[fusion.Site]
	ServerReplaced    hook[fusion.Site]
	NeighbourChanged  hook[fusion.Site] // it is new, moved, upgraded or restored
	SitesBelowChanged hook[fusion.Site] // with the site that has a new server, or 0
	ParentSet         step
	RoutesChanged     step
	TreeAdopted       step
	WayUpChanged      pair[fusion.Site, []fusion.Site] // the parent, and all sites above
	ConditionReported check[state.Condition]
	SiteRestored      step
	VersionRaised     pair[uint32, uint32] // from, to
	// EarlierRules returns the rules for a command from the log of a release before the previous one.
	EarlierRules func(c *Change, version uint32) EarlierRules
	// ReturnEvidence sends a restored site a part of a notice's list, and returns the first unit that is left.
	ReturnEvidence func(*Change, PendingReturn) fusion.Number

	// Finishing gets the events of each command that isn't refused, when it has done all else.
	Finishing hook[[]state.Event]

	// These continue work that earlier commands left because of the write limit. They run when the relay proposes a
	// command without letters: the first three within continueTreeWork, and Idle last.
	Rerouting, Voiding, Asking, Idle step
}

// A hook is a list of functions. These types differ in the number of arguments, and in whether they may refuse.
type (
	step                []func(*Change)
	hook[A any]         []func(*Change, A)
	pair[A, B any]      []func(*Change, A, B)
	check[A any]        []func(*Change, A) error // an error refuses the command
	pairCheck[A, B any] []func(*Change, A, B) error
)

func (h *step) Do(f func(*Change))                        { *h = append(*h, f) }
func (h *hook[A]) Do(f func(*Change, A))                  { *h = append(*h, f) }
func (h *pair[A, B]) Do(f func(*Change, A, B))            { *h = append(*h, f) }
func (h *check[A]) Do(f func(*Change, A) error)           { *h = append(*h, f) }
func (h *pairCheck[A, B]) Do(f func(*Change, A, B) error) { *h = append(*h, f) }

func (h step) run(c *Change) {
	for _, f := range h {
		f(c)
	}
}

func (h hook[A]) Run(c *Change, a A) {
	for _, f := range h {
		f(c, a)
	}
}

func (h pair[A, B]) run(c *Change, a A, b B) {
	for _, f := range h {
		f(c, a, b)
	}
}

func (h check[A]) Run(c *Change, a A) error {
	for _, f := range h {
		if err := f(c, a); err != nil {
			return err
		}
	}
	return nil
}

func (h pairCheck[A, B]) run(c *Change, a A, b B) error {
	for _, f := range h {
		if err := f(c, a, b); err != nil {
			return err
		}
	}
	return nil
}
