package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These commands fill and change a notice's list of recipients. NoticeListing adds people. Claims reserve a text or
// a call for one node, so that no other makes it too. Findings report what came of it. The list's events and keys
// follow.

// NoticeListing adds recipients to a notice. Of people who are on its list already, only the duty changes.
type NoticeListing struct {
	Notice     fusion.ID   `json:"notice"`
	Rules      []CallRule  `json:"rules,omitempty"` // count only if the notice has none yet
	Recipients []Recipient `json:"recipients,omitempty"`
	Complete   bool        `json:"complete,omitempty"` // these are the last ones for now
}

// MaxListed limits the recipients in one command.
const MaxListed = 500

// Claims reserve texts or calls of one notice for a node. The node then reads which of them it has got.
type Claims struct {
	Notice fusion.ID `json:"notice"`
	Node   string    `json:"node"`
	Means  Medium    `json:"means"`
	Lines  int       `json:"lines,omitempty"` // calls that the site may make at once
	Items  []Claim   `json:"items"`
}

// Claim asks for one attempt. It fails if there was another one since the attempt After.
type Claim struct {
	Unit    fusion.Number `json:"unit"`
	Attempt fusion.ID     `json:"attempt"`
	After   fusion.ID     `json:"after,omitzero"`
	Via     string        `json:"via,omitempty"`
}

// NoticeCall is a call that is under way. There is at most one for a person, whatever the notice.
type NoticeCall struct {
	Notice  fusion.ID     `json:"notice"`
	Unit    fusion.Number `json:"unit"`
	Node    string        `json:"node"`
	Attempt fusion.ID     `json:"attempt"`
}

// Findings are news about recipients of this site. They come in batches, since there may be 50,000 recipients.
type Findings struct {
	Items []Finding `json:"items"`
}

// MaxFindings limits the findings or claims in one command.
const MaxFindings = 100

// Finding is one piece of news about a recipient. It is ignored if it no longer applies.
type Finding struct {
	Notice  fusion.ID     `json:"notice"`
	Unit    fusion.Number `json:"unit"`
	What    FindingKind   `json:"what"`
	Means   Medium        `json:"means,omitempty"`
	Via     string        `json:"via,omitempty"`  // as in Proof; for FoundTaken, the dispatcher
	Note    string        `json:"note,omitempty"` // as in Proof, or the Detail of an attempt
	Attempt fusion.ID     `json:"attempt,omitzero"`
	Outcome AttemptEnd    `json:"outcome,omitempty"`
	Other   fusion.Number `json:"other,omitempty"`  // the deputy, or the dispatcher's unit
	Reason  string        `json:"reason,omitempty"` // an Obstacle, or as in Attempt
}

// FindingKind says what was found.
type FindingKind string

// The kinds of finding.
const (
	FoundDelivered FindingKind = "delivered"
	FoundRead      FindingKind = "read"
	FoundConfirmed FindingKind = "confirmed"
	FoundEnded     FindingKind = "ended"    // an attempt has its outcome
	FoundDeputy    FindingKind = "deputy"   // the person's deputy is called
	FoundStandIn   FindingKind = "stand_in" // the person is a deputy, and must confirm under the rule of Other
	FoundCovered   FindingKind = "covered"  // the deputy has confirmed for the person
	FoundOverdue   FindingKind = "overdue"
	FoundTaken     FindingKind = "taken"    // a dispatcher calls the person instead of the system
	FoundReleased  FindingKind = "released" // the system may call again
	FoundObstacle  FindingKind = "obstacle" // the person can't be reached; without a Reason: they can again
	FoundAgreed    FindingKind = "agreed"   // a deputy's page confirms the request whose StandInID is in Attempt
	FoundRelieved  FindingKind = "relieved" // the deputy isn't needed any more

	FoundSentThere FindingKind = "sent_there" // the site in Via has texted the person; without Via: that has failed
	FoundTwin      FindingKind = "twin"       // the county counts the person
	FoundNoTwin    FindingKind = "no_twin"
)

// Check returns the refusal that the record would give for a batch with this finding.
func (f Finding) Check() error {
	if f.What == FoundEnded && !f.Outcome.Valid() {
		return refuse.Bad("bad_outcome", "no outcome %.20q", string(f.Outcome))
	}
	return cmp.Or(CheckLabel("means", string(f.Means)), CheckLabel("gateway", f.Via), CheckLabel("note", f.Note),
		CheckLabel("reason", f.Reason))
}

// Confirm notes a confirmation, which may answer a request to stand in, and reports whether it was new.
func (r *Recipient) Confirm(p Proof, answersRequest bool) bool {
	agreed := r.agree(answersRequest, p.At)
	return RecordProof(p, &r.Confirmed, &r.Read, &r.Delivered, &r.Sent) || agreed
}

// RecordProof sets a step of the evidence unless it is proved already, and the earlier steps that it implies.
func RecordProof(p Proof, step *Proof, implied ...*Proof) bool {
	if step.At != 0 {
		return false
	}
	*step = p
	p.Note = "" // the implied steps get no note
	for _, earlier := range implied {
		SetIf(earlier, p, earlier.At == 0)
	}
	return true
}

// Tries returns the recipient's counter of attempts by a medium.
func (r *Recipient) Tries(m Medium) *int {
	if m == ByCall {
		return &r.Calls
	}
	return &r.Texts
}

// Renumbering is the last change of a recipient's telephone numbers. Their tries count from there.
type Renumbering struct {
	Round int `cbor:"1,keyasint"`           // grows with each change
	Texts int `cbor:"2,keyasint,omitempty"` // the tries before it
	Calls int `cbor:"3,keyasint,omitempty"`
}

// NoticeProgress is the event of a change in a notice's list.
type NoticeProgress struct {
	Notice     fusion.ID   `json:"notice"`               // the notice's ID
	Tally      Tally       `json:"tally"`                // of this site and all below
	Recipients []Recipient `json:"recipients,omitempty"` // those that have changed
}

// Concerned is the event that tells recipients' pages to show a notice, or to show it differently.
type Concerned struct {
	Notice fusion.ID       `json:"notice"`
	Units  []fusion.Number `json:"units,omitempty"` // sorted; empty: all recipients
	// StandIn says that the event is about their requests to stand in, and not about the notice itself.
	StandIn bool `json:"stand_in,omitempty"`
}

// ListProgress is the head of a notice's list.
type ListProgress struct {
	Changes  uint64   `cbor:"1,keyasint"` // the number of the last change
	Total    Tally    `cbor:"2,keyasint"`
	Uplinks  []Uplink `cbor:"3,keyasint,omitempty"`
	StandIns bool     `cbor:"4,keyasint,omitempty"` // a deputy was asked
}

// OwnUnits leaves out the units of other sites, since only their own site can text and call them. table.Copy has
// the numbers that belong to other sites.
func (v *View) OwnUnits(units []fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number {
		return slices.DeleteFunc(slices.Clone(units), func(n fusion.Number) bool { return kv.Has(r, table.Copy.Of(n)) })
	})
}

// MembersElsewhere lists the people of other sites in the groups that a notice names. It applies only to call lists,
// and to warnings that go to no other site (NamedOnly). An order's call list has no such people, since each site
// calls its own people for an order.
func MembersElsewhere(r kv.Source, n Notice) (foreign []Unit) {
	applies := n.Kind == CallList || n.Audience.NamedOnly
	if !applies || len(n.Audience.Groups) == 0 || !OrderOfCallList(r, n).IsZero() {
		return nil
	}
	var members []fusion.Number
	for _, group := range n.Audience.Groups {
		for _, k := range kv.Keys(r, table.Member.Of(group), kv.NoLimit) {
			members = append(members, k.LastNumber())
		}
	}
	for _, number := range SortedOnce(members) {
		if u, _ := UnitOrUnnamed(r, number); isForeignUnit(r, number) && !u.Revoked {
			foreign = append(foreign, u)
		}
	}
	return foreign
}

// ForeignMembers lists the MembersElsewhere who are on no site's list of recipients: their site wasn't asked to call
// them, or hasn't reported any recipients yet.
func ForeignMembers(r kv.Source, n Notice) []Unit {
	return slices.DeleteFunc(MembersElsewhere(r, n), func(u Unit) bool {
		t, _ := kv.Get[SiteTally](r, SiteTallyKey(n.ID, u.Number.Site()))
		return t.Listed > 0
	})
}

// ForeignMembers is the function of that name as a query.
func (v *View) ForeignMembers(n Notice) ([]Unit, error) {
	return kv.Ask(v.r, func(r kv.Source) []Unit { return ForeignMembers(r, n) })
}

// WithForeignMembers adds the ForeignMembers to a notice's tally. They count as still to be called if the notice was
// sent to their site, and otherwise as unreachable.
func WithForeignMembers(r kv.Source, n Notice, t Tally) Tally {
	for _, u := range ForeignMembers(r, n) {
		if slices.Contains(n.Below, u.Number.Site()) {
			t.Add(Tally{Listed: 1, MustConfirm: 1, ToCall: 1}, 1)
		} else {
			t.Add(Tally{Listed: 1, Unreachable: 1}, 1)
		}
	}
	return t
}

// NoticeTotals counts everybody whom a notice addresses. Pages, logs and ledgers all show these figures.
func (v *View) NoticeTotals(n Notice) (Tally, error) {
	return kv.Ask(v.r, func(r kv.Source) Tally {
		p, _ := kv.Get[ListProgress](r, ProgressKey(n.ID))
		return WithForeignMembers(r, n, p.Total)
	})
}

// NoticesOf returns the notices that list one of this site's people and came from a time on, the newest first.
// It reads the person's index, and searches all notices only for the time before that index was begun.
func (v *View) NoticesOf(unit fusion.Number, from Millis) ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) (ids []fusion.ID) {
		began, indexed := kv.Get[Millis](r, ListedBeganKey())
		site, _ := kv.Get[Site](r, table.Site.Key())
		if !indexed || from < began {
			kv.Scan(r, table.NoticeTime.Key(), table.NoticeTime.Key().Time(int64(from)), kv.Ascending, func(k kv.Key, _ []byte) bool {
				older := !indexed || Millis(k[:1+u64Octets].LastU64()) < began // the key is table, time, ID
				if older && kv.Has(r, RecipientKey(k.LastID(), site.Number, unit)) {
					ids = append(ids, k.LastID())
				}
				return older
			})
		}
		unindexed := len(ids)
		kv.Scan(r, ListedPrefix(unit), ListedPrefix(unit).Time(int64(from)), kv.Ascending, func(k kv.Key, _ []byte) bool {
			if !slices.Contains(ids[:unindexed], k.LastID()) {
				ids = append(ids, k.LastID())
			}
			return true
		})
		slices.Reverse(ids)
		return ids
	})
}

// All keys of a notice's list begin with the notice's ID and a tag. These tags are used in several places.
const (
	RecipientTag  = "r" // site, unit → Recipient
	changeTag     = "x" // number of a change → site and unit of its recipient
	SiteTallyTag  = "s" // site → SiteTally
	PlaceTallyTag = "p" // division → Tally
	SilentSiteTag = "q" // site → SentSite
	OutletTag     = "l" // medium, name → NoticeOutlet
	AnswerTag     = "a" // site, unit → AnswerRow
)

// NoticeCallsKey is the prefix of the calls under way: unit → NoticeCall.
func NoticeCallsKey() kv.Key { return table.Notice.Named("c") }

// ListKey is the prefix of one kind of record in a notice's list; kind is one of the tags.
func ListKey(id fusion.ID, kind string) kv.Key { return table.NoticeList.OfID(id).Text(kind) }

func ProgressKey(id fusion.ID) kv.Key                 { return ListKey(id, "m") }
func ChangeKey(id fusion.ID, n uint64) kv.Key         { return ListKey(id, changeTag).U64(n) }
func SiteTallyKey(id fusion.ID, s fusion.Site) kv.Key { return ListKey(id, SiteTallyTag).Site(s) }

func RecipientKey(id fusion.ID, s fusion.Site, unit fusion.Number) kv.Key {
	return ListKey(id, RecipientTag).Site(s).Number(unit)
}

// ListedPrefix begins the index of the notices that list a person, by time.
func ListedPrefix(unit fusion.Number) kv.Key { return table.Listed.Named("u").Number(unit) }

// ListedBeganKey holds the time at which that index was begun. Older notices aren't in it.
func ListedBeganKey() kv.Key { return table.Listed.Named("s") }
