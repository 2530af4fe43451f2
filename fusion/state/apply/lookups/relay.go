package lookups

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A lookup's question goes down the tree level by level. Each site searches its own address book, passes the
// question on, and collects the answers from below for the site that asked it. It keeps three records:
//
//   - state.LookupOwner says who asked and when, which limits the rate of lookups.
//   - state.HeldLookup collects the answers. Pending has the sites that haven't answered, and Untold those whose
//     answers haven't been passed up yet.
//   - openLookup says which sites were asked by which way, so that they can be asked again by another. It goes when
//     all have answered.

type lookupQuestion struct {
	ID    fusion.ID   `cbor:"1,keyasint"`
	Asker fusion.Site `cbor:"2,keyasint"`
	By    string      `cbor:"3,keyasint"`
	Words []string    `cbor:"4,keyasint"`
	For   tree.Set    `cbor:"5,keyasint"` // the sites to search; a receiver takes those at or below it
}

func (q lookupQuestion) ownerKey() kv.Key { return state.LookupOwnersKey().Site(q.Asker).ID(q.ID) }

// sendLookupOp sends at immediate precedence: a dispatcher waits, and less urgent ops are batched at each hop.
func sendLookupOp(c *apply.Change, t op.Type, about string, payload any, to ...fusion.Site) {
	o := op.Op{ID: c.AnswerID(about), Type: t, Precedence: uint8(fusion.Immediate), Lifetime: uint32(lookupLife / 1000)}
	c.Send(ledger.Letter{Op: o}, payload, to)
}

// takeLookupQuestion passes a question on and answers it. A repeated question is answered again, since the first
// answer may have been lost with a site on the way.
func takeLookupQuestion(c *apply.Change, q lookupQuestion, o *op.Op, _ uint64) error {
	if err := checkLookupQuestion(c, q, o); err != nil {
		return err
	}
	h, known := kv.Get[state.HeldLookup](c, state.LookupKey(q.ID))
	answeredOftenEnough, ofAnotherAsker := h.Questions >= maxLookupQuestions, !kv.Has(c, q.ownerKey())
	if known && (answeredOftenEnough || ofAnotherAsker) {
		return nil
	}
	self := c.Self().Number
	q.For = state.TreeOf(c).Subtree(self, q.For)
	h = state.HeldLookup{ID: q.ID, AnswerTo: o.Origin, Pending: h.Pending.Or(q.For), Untold: h.Untold.Minus(q.For),
		More: h.More, Questions: h.Questions + 1}
	passLookup(c, q)
	own := state.LookupAnswer{Sites: q.For.And(tree.SetOf(self))}
	if q.For.Has(self) {
		own.People, own.More = searchAddressBook(c, wordsForPeople(c, q.Words))
		auditGivenOut(c, q, o.Origin, own.People)
	}
	addLookupAnswer(c, h, own)
	return nil
}

func checkLookupQuestion(c *apply.Change, q lookupQuestion, o *op.Op) error {
	province := state.TreeOf(c)
	if !province.Within(c.Self().Number, o.Origin) || !province.Within(o.Origin, q.Asker) || c.FromCopy(o) {
		return fusion.E(fusion.NotAllowed, "lookup_not_above", "only the sites above may search this address book")
	}
	if len(kv.Keys(c, state.LookupOwnersKey().Site(q.Asker), maxLookupsOfAsker)) >= maxLookupsOfAsker {
		return refuse.Conflict("too_many_lookups", "site %d has asked %d times in ten minutes", q.Asker, maxLookupsOfAsker)
	}
	return cmp.Or(checkLookupWords(q.Words), state.CheckLabel("user", q.By))
}

// auditGivenOut audits whose contact data a lookup has given to another site.
func auditGivenOut(c *apply.Change, q lookupQuestion, to fusion.Site, people []state.FoundPerson) {
	var names []string
	for _, p := range people {
		names = append(names, p.Name)
	}
	if len(names) > 0 {
		c.AppendAudit(state.Audit{By: state.ForeignName(q.By, q.Asker), Action: "contact.give",
			Target: strings.Join(names, ","),
			Result: "ok", From: "site " + state.SiteName(to), Detail: strings.Join(q.Words, " ")})
	}
}

func takeLookupAnswer(c *apply.Change, x state.LookupAnswer, o *op.Op, _ uint64) error {
	if len(x.People) > state.MaxFound {
		return refuse.Bad("bad_payload", "an answer names at most %d people", state.MaxFound)
	}
	for _, p := range x.People {
		if err := checkFoundPerson(p); err != nil {
			return err
		}
	}
	h, _ := kv.Get[state.HeldLookup](c, state.LookupKey(x.ID)) // a forgotten lookup has no pending sites
	// A site is believed only about its own subtree, and not at all in a rival or dismissed incarnation (FromCopy).
	x.Sites = state.TreeOf(c).Subtree(o.Origin, x.Sites.And(h.Pending))
	if !x.Sites.Empty() && !c.FromCopy(o) {
		addLookupAnswer(c, h, x)
	}
	return nil
}

// addLookupAnswer saves a lookup with another answer. People are passed on at once; empty answers wait for those
// of the other sites that can be reached.
func addLookupAnswer(c *apply.Change, h state.HeldLookup, x state.LookupAnswer) {
	h.Add(x)
	if h.Pending.Empty() {
		c.Delete(openLookupsKey().ID(h.ID))
	}
	if h.AnswerTo != 0 && !h.Untold.Empty() {
		untoldSinceKey := state.UntoldLookupsKey().ID(h.ID)
		if len(h.People) > 0 || h.Pending.And(state.RoutesOf(c).Reachable).Empty() {
			tellLookupAnswers(c, &h)
		} else if !kv.Has(c, untoldSinceKey) {
			c.Save(untoldSinceKey, c.At())
		}
	}
	c.Save(state.LookupKey(h.ID), h)
}

func tellLookupAnswers(c *apply.Change, h *state.HeldLookup) {
	x := state.LookupAnswer{ID: h.ID, Sites: h.Untold, People: h.People, More: h.More}
	sendLookupOp(c, op.LookupAnswered, "answer "+h.ID.String(), x, h.AnswerTo)
	h.Passed, h.People, h.Untold = h.Passed+len(h.People), nil, tree.Set{}
	c.Delete(state.UntoldLookupsKey().ID(h.ID))
}

// tellDueLookups passes up the empty answers that have waited long enough for the others.
func tellDueLookups(c *apply.Change) {
	continueReasking(c)
	for _, id := range state.DueLookups(c, c.At()) {
		if h, _ := kv.Get[state.HeldLookup](c, state.LookupKey(id)); c.Roomy() {
			tellLookupAnswers(c, &h)
			c.Save(state.LookupKey(id), h)
		}
	}
}

// openLookup is a question that sites below haven't answered yet.
type openLookup struct {
	Question lookupQuestion           `cbor:"1,keyasint"`
	Given    map[fusion.Site]tree.Set `cbor:"2,keyasint,omitempty"` // the sites that each receiver is to ask
}

// passLookup notes who has asked a question, and sends it on. It goes as a plain op, because the acknowledgement of a
// circular (an op to all sites below) could overtake the answer.
func passLookup(c *apply.Change, q lookupQuestion) {
	if !kv.Has(c, q.ownerKey()) {
		c.Save(q.ownerKey(), state.LookupOwner{By: q.By, Came: c.At()})
	}
	x, _ := kv.Get[openLookup](c, openLookupsKey().ID(q.ID))
	x.Question = q
	askSites(c, x, q.For)
}

// lookupReceivers maps each site that gets the question from us to the sites for which it is to answer. A receiver is
// one level down, or further down if the sites in between can't be reached.
func lookupReceivers(c *apply.Change, sites tree.Set) map[fusion.Site]tree.Set {
	self, province, reachable := c.Self().Number, state.TreeOf(c), state.RoutesOf(c).Reachable
	receivers := make(map[fusion.Site]tree.Set)
	for site := range province.Subtree(self, sites.And(province.Members)).Minus(tree.SetOf(self)).All() {
		highest := site // on the way up to us, the highest site that can be reached; if none can, the highest of all
		for s := site; s != self; s = province.Parents.Get(s) {
			if province.Members.Has(s) && (reachable.Has(s) || !reachable.Has(highest)) {
				highest = s
			}
		}
		receivers[highest] = receivers[highest].Or(tree.SetOf(site))
	}
	return receivers
}

// askSites sends the question for some sites, and notes by which receiver each is now asked.
func askSites(c *apply.Change, x openLookup, sites tree.Set) {
	var to tree.Set
	given := lookupReceivers(c, sites)
	for receiver := range given {
		to.Add(receiver)
	}
	for receiver, before := range x.Given {
		notAskedAgain := before.Minus(sites)
		given[receiver] = given[receiver].Or(notAskedAgain)
	}
	x.Question.For, x.Given = sites, given
	c.Save(openLookupsKey().ID(x.Question.ID), x)
	sendLookupOp(c, op.LookupAsked, "question "+x.Question.ID.String(), x.Question, to.List()...)
}

// rerouteLookups makes a later command repeat the questions whose way has changed.
func rerouteLookups(c *apply.Change) {
	if kv.Any(c, openLookupsKey()) {
		c.Set(state.ReaskingKey(), kv.Present)
	}
}

// continueReasking repeats the questions whose way has changed, as far as the write limit allows.
func continueReasking(c *apply.Change) {
	if !kv.Has(c, state.ReaskingKey()) {
		return
	}
	for _, x := range kv.List[openLookup](c, openLookupsKey()) {
		if !c.Roomy() {
			return
		}
		if sites := sitesToReask(c, x); !sites.Empty() {
			askSites(c, x, sites)
		}
	}
	c.Delete(state.ReaskingKey())
}

// sitesToReask returns the sites that haven't answered, and can be reached through another receiver. A site
// that was restored from a backup isn't asked again, and stays unanswered.
func sitesToReask(c *apply.Change, x openLookup) (sites tree.Set) {
	var asked tree.Set
	for _, given := range x.Given {
		asked = asked.Or(given)
	}
	h, _ := kv.Get[state.HeldLookup](c, state.LookupKey(x.Question.ID))
	for receiver, now := range lookupReceivers(c, h.Pending.And(asked).And(state.RoutesOf(c).Reachable)) {
		sites = sites.Or(now.Minus(x.Given[receiver]))
	}
	return sites
}

func checkFoundPerson(p state.FoundPerson) error {
	if p.Unit != 0 && p.Unit.Site() != p.Site {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not define number %s", p.Site, p.Unit)
	}
	return cmp.Or(p.AsUnit().Check(), state.Contact{Mobiles: p.Mobiles, Duty: p.Duty}.Check())
}
