package apply

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// This file takes in signed statements about the tree (see tree.go). It keeps those that are new and whose keys the
// tree vouches for, rebuilds the tree and the routes, and starts all that follows from the change.

// adoption is the working state while one set of statements is taken in.
type adoption struct {
	*Change
	site     fusion.Site // this site
	from     fusion.Site // the neighbour that sent the statements, or this site
	before   *tree.Tree  // the stored tree
	rolls    tree.Rolls
	earlier  tree.Built                   // from the rolls before these statements
	built    tree.Built                   // from the rolls with them
	awaited  tree.Identity                // the parent that the root names, if that doesn't list it yet
	news     state.OwedStatements         // the sites whose statements were new
	restored map[fusion.Site]state.Millis // with the time of their backups
}

// adopt keeps those statements that are new, and whose keys the tree vouches for.
func (c *Change) adopt(list []tree.Statement, from fusion.Site) {
	a := adoption{Change: c, site: c.Self().Number, from: from, before: state.TreeOf(c),
		restored: make(map[fusion.Site]state.Millis)}
	a.built.Tree = *a.before
	if slices.ContainsFunc(list, a.showsRestoredSender) {
		c.oweAllStatements(from)
	}
	list = slices.DeleteFunc(list, func(s tree.Statement) bool {
		return !s.Replaces(state.StatementOf(c, s.Kind, s.By.Site))
	})
	if slices.ContainsFunc(list, func(s tree.Statement) bool { return s.Kind == tree.RollKind }) {
		a.adoptRolls(slices.Clone(list))
	}
	for _, s := range list {
		if s.Kind == tree.LinksKind && state.StatementOf(c, tree.RollKind, s.By.Site).By == s.By && a.store(s) {
			a.news.Links.Add(s.By.Site)
		}
	}
	a.conclude()
	a.noteDropped(list)
}

// showsRestoredSender reports whether a statement is the sender's roll from a new incarnation. The sender has then lost
// its own later statements. The ledger won't resend those, since they came from it and not from us.
func (a *adoption) showsRestoredSender(s tree.Statement) bool {
	if s.Kind != tree.RollKind || s.By.Site != a.from {
		return false
	}
	roll, _ := s.Roll() // an unreadable one is empty
	known := state.RollOf(a, a.from)
	return known.Self.Identity == s.By && known.Incarnation != roll.Incarnation
}

// findRootAnew trusts the sites above once more to name the root. An administrator asks for that after the root has got
// a new key.
func (c *Change) findRootAnew() {
	a := adoption{Change: c, site: c.Self().Number, before: state.TreeOf(c)}
	a.loadRolls()
	if a.built.Root != a.before.Root {
		a.news.Rolls.Add(a.site)
		a.conclude()
		c.exchangeAllStatements(c.Place().Parent)
	}
}

func (a *adoption) store(s tree.Statement) bool {
	ok := s.Replaces(state.StatementOf(a, s.Kind, s.By.Site)) && s.Valid()
	if ok {
		a.Save(state.StatementsKey(s.Kind).Site(s.By.Site), s)
	}
	return ok
}

func (a *adoption) loadRolls() {
	a.rolls = make(tree.Rolls)
	for _, s := range kv.List[tree.Statement](a, state.StatementsKey(tree.RollKind)) {
		roll, _ := s.Roll() // it was read before it was stored
		a.rolls[s.By.Site] = &roll
	}
	a.build()
	a.earlier = a.built
}

// adoptRolls goes level by level, since each roll may vouch for further ones.
func (a *adoption) adoptRolls(list []tree.Statement) {
	a.loadRolls()
	for ; ; a.build() {
		left := len(list)
		list = slices.DeleteFunc(list, func(s tree.Statement) bool {
			return s.Kind == tree.RollKind && a.vouchesFor(s.By) && a.adoptRoll(s)
		})
		if len(list) == left {
			return
		}
	}
}

// build makes the tree anew. The root only ever moves upwards, so a stolen site above us can't lead us to another.
func (a *adoption) build() {
	own := a.rolls[a.site]
	if own == nil {
		return
	}
	var root tree.Identity
	root, a.awaited = a.rolls.Climb(cmp.Or(a.built.Root, own.Self.Identity))
	a.built = tree.Build(root, a.rolls, a.before.Parents)
}

func (a *adoption) vouchesFor(id tree.Identity) bool {
	switch p := a.neighbour(id.Site); {
	case id.Site == a.site:
		return a.from == a.site || state.StatementOf(a, tree.RollKind, a.site).By == id
	case a.built.Listed.Has(id.Site):
		return a.built.Certifies(id)
	default:
		return id == a.awaited || (p.Enrolled() && p.Identity() == id)
	}
}

func (a *adoption) adoptRoll(s tree.Statement) bool {
	roll, err := s.Roll()
	if err != nil || checkRoll(roll) != nil || !a.store(s) {
		return false
	}
	site, old := s.By.Site, cmp.Or(a.rolls[s.By.Site], &tree.Roll{})
	a.rolls[site] = &roll
	a.news.Rolls.Add(site)
	if old.Self.Identity != s.By || old.Public != roll.Public {
		a.news.Links.Add(site)
		a.oweAllStatements(site)
	}
	if wasRestored := ledger.Newer(roll.Incarnation, state.FirstIncarnation); old.Incarnation != roll.Incarnation &&
		(wasRestored || old.Self.Identity == s.By) {
		a.restored[site] = state.Millis(roll.Backup)
	}
	if site == a.site {
		a.adoptOwnRoll(roll, *old)
	} else {
		a.noteOneSided(roll)
	}
	return true
}

func (a *adoption) adoptOwnRoll(roll, old tree.Roll) {
	if a.from != a.site { // a neighbour has sent us a roll that we signed after our backup
		for _, x := range roll.Revoked {
			a.keepRevocation(x)
		}
		a.keepAdoptions(roll)
	} else if roll.Parent != old.Parent {
		a.exchangeAllStatements(roll.Parent.Site)
		if !a.built.Certifies(roll.Parent) { // our administrator has chosen another tree, or none
			a.built.Root = tree.Identity{}
		}
	}
}

func checkRoll(roll tree.Roll) (err error) {
	for _, e := range append([]tree.Entry{roll.Self}, roll.Children...) {
		err = cmp.Or(err, state.CheckLabel("site's name", e.Name), state.CheckLabel("code", e.Code))
	}
	if len(roll.Revoked) > maxRevocations {
		return tree.ErrMalformed
	}
	for _, x := range roll.Revoked {
		err = cmp.Or(err, state.CheckLabel("site's name", x.Name), state.CheckLabel("code", x.Code))
	}
	return err
}

// conclude stores the new tree, and acts on its changes. A site is rekeyed if it had another key, or was revoked.
func (a *adoption) conclude() {
	t := &a.built.Tree
	if t.Root.Site == 0 || a.news == (state.OwedStatements{}) {
		return
	}
	joined := t.Members.Minus(a.before.Members)
	var rekeyed tree.Set
	if !a.news.Rolls.Empty() {
		a.Save(state.TreeKey(), t)
		rekeyed = a.built.Rekeyed(&a.earlier)
		a.applyRevocations(rekeyed)
		a.noteOutOfSight()
		a.noteDisplaced()
		a.followUninvited()
		a.readmit()
		a.noteReplaced(rekeyed)
		a.voidConfirmations(rekeyed)
		joined = joined.Or(rekeyed.And(t.Members))
	}
	if !a.IsProvisional() || a.from != a.site { // the site's other nodes may have the links that this one lacks
		a.spreadStatements(joined)
	}
	a.askForDropped(joined)
	wasReachable := WithinReach(state.RoutesOf(a))
	a.findRoutes(t)
	a.followWayUp(rekeyed, wasReachable)
	a.hurryCirculars(rekeyed)
	a.Rules.On.TreeAdopted.run(a.Change)
	a.warnNewServers(rekeyed)
	if !joined.Empty() || t.Members != a.before.Members || !bytes.Equal(t.Parents, a.before.Parents) {
		a.welcome(joined)
	}
	for _, s := range slices.Sorted(maps.Keys(a.restored)) {
		if s != a.site && a.before.Members.Has(s) {
			a.catchUpRestored(s, a.restored[s])
		}
	}
	a.catchUpNewServers(joined) // last, since old messages may fill the command and orders matter more
	a.Emit("tree", state.SiteName(t.Root.Site), state.TreeSummary{Root: t.Root.Site, Sites: t.Listed.Len()})
}

// followWayUp tells the subjects if our parent is new, restored or now bypassed.
func (a *adoption) followWayUp(rekeyed, wasReachable tree.Set) {
	parent, above := a.built.Parents.Get(a.site), tree.SetOf(a.built.Above(a.site)...).And(a.built.Members)
	bypassing := func(reachable tree.Set) bool { return !reachable.Has(parent) && !reachable.And(above).Empty() }
	sameWay := slices.Equal(a.built.Above(a.site), a.before.Above(a.site)) && !rekeyed.Has(parent)
	for s := range a.restored {
		sameWay = sameWay && !a.built.Within(a.site, s)
	}
	if sameWay && (bypassing(wasReachable) || !bypassing(WithinReach(state.RoutesOf(a)))) {
		return
	}
	a.Rules.On.WayUpChanged.run(a.Change, parent, above.List())
}

// findRoutes works out anew by which neighbour each member is reached, and sends what waits by the new ways.
func (a *adoption) findRoutes(t *tree.Tree) {
	links := make(map[fusion.Site]*tree.Links)
	for _, s := range kv.List[tree.Statement](a, state.StatementsKey(tree.LinksKind)) {
		l, _ := s.Links() // it was read before it was stored
		links[s.By.Site] = &l
	}
	carried, find := state.CarriedSites(a), tree.FindRoutes
	if own := links[a.site]; own != nil {
		own.Carried, find = carried, tree.FindAllRoutes // a file is written before our statement is
	}
	old, routes := state.RoutesOf(a), find(t, a.site, links)
	// A USB stick is a detour to a member that no link reaches. It takes copies of what other ways are still trying.
	routes.Detour = routes.Detour.Or(carried.And(t.Members).Minus(routes.Reachable).Minus(a.treeNeighbours()))
	a.Save(state.RoutesKey(), routes)
	if left := carried.Minus(routes.Fast); left != carried {
		a.Save(state.CarriedKey(), left)
	}
	if !bytes.Equal(old.Next, routes.Next) {
		a.rerouteCirculars()
	}
	if WithinReach(old) != WithinReach(routes) || old.Guessed != routes.Guessed ||
		!bytes.Equal(t.Parents, a.before.Parents) {
		a.Rules.On.SitesBelowChanged.Run(a.Change, 0)
		a.Rules.On.RoutesChanged.run(a.Change)
	}
}
