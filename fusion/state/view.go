package state

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has View and its queries for the basic objects: groups, units, users, telephones, positions and files.
// Other queries stand with their types. Where a function and a method share a name, the function takes a kv.Source,
// so that commands can use it too.

// View answers queries on one consistent state. If an object doesn't exist, the error is a *fusion.Error with
// fault NotFound. A View is valid as long as its Reader, and as safe for concurrent use.
type View struct {
	ledger.View // what the site owes others, and what has come from them
	r           kv.Reader
	rules       Rules
	lists       map[string]RollCall // by key; nil unless it is KeepingLists
}

// NewView makes a View on a Reader.
func NewView(r kv.Reader, rules Rules) *View {
	return &View{View: ledger.NewView(r), r: r, rules: rules}
}

// Of makes a View with the same rules on another state.
func (v *View) Of(r kv.Reader) *View { return NewView(r, v.rules) }

// Reader returns the state that the view reads.
func (v *View) Reader() kv.Reader { return v.r }

// A page of a list has DefaultLimit entries if the caller asks for 0, and never more than MaxLimit. After a full
// page more may follow. Logic uses iterators instead, such as AllMessages.
const (
	DefaultLimit = 100
	MaxLimit     = 1000
)

// Unbounded is a count that is never reached.
const Unbounded = math.MaxInt

// Site returns what describes this site. The error is site_unset before the first SiteSet command.
func (v *View) Site() (Site, error) { return one[Site](v, table.Site.Key(), "site_unset", "site") }

// Groups lists the groups by number.
func (v *View) Groups() ([]Group, error) { return all[Group](v, table.Group.Key()) }

// Group returns a group.
func (v *View) Group(n fusion.Number) (Group, error) {
	return one[Group](v, table.Group.Of(n), "group_unknown", "group")
}

// Members lists the members of a group by unit.
func (v *View) Members(group fusion.Number) ([]Member, error) {
	return all[Member](v, table.Member.Of(group))
}

// Member returns what a unit may do in a group.
func (v *View) Member(group, unit fusion.Number) (Member, error) {
	return one[Member](v, MemberKey(group, unit), "member_unknown", "member")
}

// MembershipsOf lists a unit's memberships, by group.
func (v *View) MembershipsOf(unit fusion.Number) ([]Member, error) {
	return kv.Ask(v.r, func(r kv.Source) []Member {
		out := []Member{}
		for _, k := range kv.Keys(r, table.Membership.Of(unit), kv.NoLimit) {
			m, _ := kv.Get[Member](r, MemberKey(k.LastNumber(), unit))
			out = append(out, m)
		}
		return out
	})
}

// Units lists the units by number.
func (v *View) Units() ([]Unit, error) { return all[Unit](v, table.Unit.Key()) }

// EachUnit visits the units by number, without a copy of the list: there may be 100,000.
func (v *View) EachUnit(visit func(Unit)) error {
	return v.try(func(r kv.Source) {
		kv.Each(r, table.Unit.Key(), nil, kv.Ascending, func(_ kv.Key, u Unit) bool {
			visit(u)
			return true
		})
	})
}

// Unit returns a unit. A far site's member whose name hasn't come yet has the number as its name.
func (v *View) Unit(n fusion.Number) (Unit, error) {
	u, err := one[Unit](v, table.Unit.Of(n), "unit_unknown", "unit")
	if fusion.FaultOf(err) == fusion.NotFound {
		if unnamed, _ := kv.Ask(v.r, func(r kv.Source) bool { return IsUnnamed(r, n) }); unnamed {
			return UnnamedUnit(n), nil
		}
	}
	return u, err
}

// KindOf returns what a number belongs to: "group", "unit", "position", or "" if it is free.
func (v *View) KindOf(n fusion.Number) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string { return KindOf(r, n) })
}

// Users lists the users by name.
func (v *View) Users() ([]User, error) { return all[User](v, table.User.Key()) }

// User returns a user.
func (v *View) User(name string) (User, error) {
	return one[User](v, table.User.Named(name), "user_unknown", "user")
}

// NameOfUser gives the name of a user's unit. A user of another site, such as "wang@3", gets that site's name.
func (v *View) NameOfUser(user string) string {
	if name, number, isFar := strings.Cut(user, "@"); isFar {
		return v.NameAtSite(name, number)
	}
	account, _ := v.User(user)
	unit, _ := v.Unit(account.Unit)
	return cmp.Or(unit.Label(), user)
}

// NameAtSite puts a site's name before that of one of its people. The site is given as SiteName writes it.
func (v *View) NameAtSite(name, site string) string {
	number, _ := strconv.ParseUint(site, 10, 16) // an unknown site is shown by its number
	if p, err := v.Peer(fusion.Site(number)); err == nil {
		return p.Name + " " + name
	}
	return name + "@" + site
}

// UsersOf lists the users who log in as a unit.
func (v *View) UsersOf(unit fusion.Number) ([]User, error) {
	return kv.Ask(v.r, func(r kv.Source) []User { return append([]User{}, UsersOfUnit(r, unit)...) })
}

// UserSecret returns a user's credentials.
func (v *View) UserSecret(name string) (UserSecret, error) {
	return one[UserSecret](v, table.UserSecret.Named(name), "user_unknown", "user")
}

// Extensions lists the telephone accounts by unit.
func (v *View) Extensions() ([]Extension, error) { return all[Extension](v, table.Extension.Key()) }

// Extension returns the telephone account of a unit.
func (v *View) Extension(unit fusion.Number) (Extension, error) {
	return one[Extension](v, table.Extension.Of(unit), "extension_unknown", "extension")
}

// ExtensionByUsername returns the telephone account with a SIP user name.
func (v *View) ExtensionByUsername(name string) (Extension, error) {
	unit, err := one[fusion.Number](v, table.ExtensionName.Named(name), "extension_unknown", "extension")
	if err != nil {
		return Extension{}, err
	}
	return v.Extension(unit)
}

// ExtensionSecret returns the password digests of a unit's telephone.
func (v *View) ExtensionSecret(unit fusion.Number) (ExtensionSecret, error) {
	return one[ExtensionSecret](v, table.ExtensionSecret.Of(unit), "extension_unknown", "extension")
}

// Positions lists the positions by number.
func (v *View) Positions() ([]Position, error) { return all[Position](v, table.Position.Key()) }

// Position returns a position.
func (v *View) Position(n fusion.Number) (Position, error) {
	return one[Position](v, table.Position.Of(n), "position_unknown", "position")
}

// Patches lists the current patches, the oldest first.
func (v *View) Patches() ([]Patch, error) {
	ps, err := all[Patch](v, table.Patch.Key())
	slices.SortStableFunc(ps, func(a, b Patch) int { return cmp.Compare(a.At, b.At) })
	return ps, err
}

// Patch returns a patch.
func (v *View) Patch(id fusion.ID) (Patch, error) {
	return one[Patch](v, table.Patch.OfID(id), "patch_unknown", "patch")
}

// PatchOf returns the patch that a group is in, and whether it is in one.
func (v *View) PatchOf(group fusion.Number) (p Patch, there bool, err error) {
	p, err = kv.Ask(v.r, func(r kv.Source) (p Patch) {
		if id := kv.IDAt(r, table.PatchOf.Of(group)); !id.IsZero() {
			p, there = kv.Get[Patch](r, table.Patch.OfID(id))
		}
		return p
	})
	return p, there, err
}

// FileReferenced reports whether a stored file is still needed: a message or a burst names it, or it was
// stored so recently that one may be about to.
func (v *View) FileReferenced(hash string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return FileIsHere(r, hash) })
}

// FileExpected reports whether, according to the record, a file is stored here or on its way here.
func (v *View) FileExpected(hash string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		x, there := kv.Get[Content](r, AwaitKey(hash))
		return (there && !x.Gone) || FileIsHere(r, hash)
	})
}

// Recording reports whether a stored file is the recording of a burst.
func (v *View) Recording(hash string) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		refs := kv.Keys(r, table.FileRef.Named(hash), 1)
		return len(refs) > 0 && kv.Has(r, table.Burst.OfID(refs[0].LastID()))
	})
}

// EachFile visits the hash of every file for which FileReferenced is true, once each, until visit returns an
// error.
func (v *View) EachFile(visit func(hash string) error) error {
	err := v.r.Scan(table.File.Key(), nil, kv.Ascending, func(k, _ []byte) (bool, error) { return true, visit(string(k[1:])) })
	if err != nil {
		return err
	}
	// Then visit the files that only references name, skipping from one hash to the next.
	last := ""
	for {
		hash := ""
		err := v.r.Scan(table.FileRef.Key(), afterRefs(last), kv.Ascending, func(k, _ []byte) (bool, error) {
			hash = string(k[1 : len(k)-len(fusion.ID{})])
			return false, nil
		})
		if err != nil || hash == "" {
			return err
		}
		last = hash
		stored, err := v.has(table.File.Named(hash))
		if err == nil && !stored { // else it was visited above
			err = visit(hash)
		}
		if err != nil {
			return err
		}
	}
}

// afterRefs returns a key that sorts after all references to a file. For an empty hash it returns nil.
func afterRefs(hash string) []byte {
	if hash == "" {
		return nil
	}
	k := table.FileRef.Named(hash)
	for range len(fusion.ID{}) + 1 {
		k = append(k, 0xff)
	}
	return k
}

// File returns the name, type and size that a file had when it was stored.
func (v *View) File(hash string) (Attachment, error) {
	f, err := one[StoredFile](v, table.File.Named(hash), "file_unknown", "file")
	return f.Attachment, err
}

// Outcome returns the result of an earlier command, and whether its request ID is known.
func (v *View) Outcome(id fusion.ID) (Result, bool, error) {
	o, there, err := kv.Find[Outcome](v.r, table.Done.OfID(id))
	return o.Result, there, err
}

// FileRefs lists at most limit messages and bursts that name a stored file (0: all).
func (v *View) FileRefs(hash string, limit int) ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.ID { return IDsUnder(r, table.FileRef.Named(hash), limit) })
}

func clampLimit(n int) int {
	if n <= 0 {
		return DefaultLimit
	}
	return min(n, MaxLimit)
}

// try is kv.Ask for a function that has no result.
func (v *View) try(read func(kv.Source)) error {
	_, err := kv.Ask(v.r, func(r kv.Source) bool { read(r); return true })
	return err
}

// one reads a record that must exist. Like the function all, it moves lifetimes by the jumps of the clock (asShown).
func one[T any](v *View, k kv.Key, reason, what string) (T, error) {
	x, there, err := kv.Find[T](v.r, k)
	if err == nil && !there {
		err = refuse.Missing(reason, "there is no such %s", what)
	}
	return asShown(v, x), err
}

func (v *View) has(k kv.Key) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return kv.Has(r, k) })
}

// all lists the records under a prefix.
func all[T any](v *View, prefix kv.Key) ([]T, error) {
	return kv.Ask(v.r, func(r kv.Source) []T { return allAsShown(v, kv.List[T](r, prefix)) })
}

// Existing returns the numbers that a table still has.
func Existing(r kv.Source, t kv.Table, numbers []fusion.Number) []fusion.Number {
	out := make([]fusion.Number, 0, len(numbers))
	for _, n := range numbers {
		if kv.Has(r, t.Of(n)) {
			out = append(out, n)
		}
	}
	return out
}

// IDsUnder lists the IDs at the end of at most limit keys.
func IDsUnder(r kv.Source, prefix kv.Key, limit int) []fusion.ID {
	ids := []fusion.ID{}
	for _, k := range kv.Keys(r, prefix, limit) {
		ids = append(ids, k.LastID())
	}
	return ids
}

// SetIf sets a field if a condition holds, and returns the condition.
func SetIf[T any](field *T, value T, when bool) bool {
	if when {
		*field = value
	}
	return when
}
