package state

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// lookupDelay is how long a site gathers empty answers, unless all have come.
const lookupDelay = Millis(2000)

type lookupQuestion struct {
	ID    fusion.ID   `cbor:"1,keyasint"`
	Asker fusion.Site `cbor:"2,keyasint"`
	By    string      `cbor:"3,keyasint"`
	Words []string    `cbor:"4,keyasint"`
	For   tree.Set    `cbor:"5,keyasint"` // a receiver serves those at or below itself
}

func (q lookupQuestion) ownerKey() kv.Key { return lookupOwnersKey().Site(q.Asker).ID(q.ID) }

// lookupAnswer has the whole answers of some sites.
type lookupAnswer struct {
	ID     fusion.ID     `cbor:"1,keyasint"`
	Sites  tree.Set      `cbor:"2,keyasint"`
	People []FoundPerson `cbor:"3,keyasint,omitempty"`
	More   bool          `cbor:"4,keyasint,omitempty"`
}

// sendLookupOp sends at immediate precedence: a dispatcher waits, and less urgent ops are batched at each hop.
func (c *change) sendLookupOp(t op.Type, about string, payload any, to ...fusion.Site) {
	o := op.Op{ID: c.answerID(about), Type: t, Precedence: uint8(fusion.Immediate), Lifetime: uint32(lookupLife / 1000)}
	c.send(ledger.Letter{Op: o}, payload, to)
}

// takeLookupQuestion answers a repeated question anew, since the first answers may have died with a site.
func (c *change) takeLookupQuestion(q lookupQuestion, o *op.Op, _ uint64) error {
	if err := c.checkLookupQuestion(q, o); err != nil {
		return err
	}
	h, known := kv.Get[heldLookup](c, lookupKey(q.ID))
	if known && (h.Questions >= maxLookupQuestions || !kv.Has(c, q.ownerKey())) {
		return nil
	}
	self := c.self().Number
	q.For = treeOf(c).Subtree(self, q.For)
	h = heldLookup{ID: q.ID, AnswerTo: o.Origin, Pending: h.Pending.Or(q.For), Untold: h.Untold.Minus(q.For),
		More: h.More, Questions: h.Questions + 1}
	c.passLookup(q)
	own := lookupAnswer{Sites: q.For.And(tree.SetOf(self))}
	if q.For.Has(self) {
		own.People, own.More = c.searchBook(c.wordsForPeople(q.Words))
		c.auditGivenOut(q, o.Origin, own.People)
	}
	c.addLookupAnswer(h, own)
	return nil
}

func (c *change) checkLookupQuestion(q lookupQuestion, o *op.Op) error {
	province := treeOf(c)
	if !province.Within(c.self().Number, o.Origin) || !province.Within(o.Origin, q.Asker) || c.fromCopy(o) {
		return fusion.E(fusion.NotAllowed, "lookup_not_above", "only the sites above may search this address book")
	}
	if len(kv.Keys(c, lookupOwnersKey().Site(q.Asker), maxLookupsOfAsker)) >= maxLookupsOfAsker {
		return conflict("too_many_lookups", "site %d has asked %d times in ten minutes", q.Asker, maxLookupsOfAsker)
	}
	return cmp.Or(checkLookupWords(q.Words), checkLabel("user", q.By))
}

func (c *change) auditGivenOut(q lookupQuestion, to fusion.Site, people []FoundPerson) {
	var names []string
	for _, p := range people {
		names = append(names, p.Name)
	}
	if len(names) > 0 {
		c.appendAudit(Audit{By: foreignName(q.By, q.Asker), Action: "contact.give", Target: strings.Join(names, ","),
			Result: "ok", From: "site " + siteName(to), Detail: strings.Join(q.Words, " ")})
	}
}

func (c *change) takeLookupAnswer(x lookupAnswer, o *op.Op, _ uint64) error {
	if len(x.People) > maxFound {
		return bad("bad_payload", "an answer names at most %d people", maxFound)
	}
	for _, p := range x.People {
		if err := p.check(); err != nil {
			return err
		}
	}
	h, _ := kv.Get[heldLookup](c, lookupKey(x.ID)) // nobody is pending in one that has ended
	if x.Sites = treeOf(c).Subtree(o.Origin, x.Sites.And(h.Pending)); !x.Sites.Empty() && !c.fromCopy(o) {
		c.addLookupAnswer(h, x)
	}
	return nil
}

// addLookupAnswer saves a lookup with another answer. People are passed on at once; empty answers wait for those
// of the other sites that can be reached.
func (c *change) addLookupAnswer(h heldLookup, x lookupAnswer) {
	if h.add(x); h.Pending.Empty() {
		c.Delete(openLookupsKey().ID(h.ID))
	}
	switch since := untoldLookupsKey().ID(h.ID); {
	case h.AnswerTo == 0 || h.Untold.Empty():
	case len(h.People) > 0 || h.Pending.And(routesOf(c).Reachable).Empty():
		c.tellLookupAnswers(&h)
	case !kv.Has(c, since):
		c.Save(since, c.at())
	}
	c.Save(lookupKey(h.ID), h)
}

func (h *heldLookup) add(x lookupAnswer) {
	h.Pending, h.Untold, h.More = h.Pending.Minus(x.Sites), h.Untold.Or(x.Sites), h.More || x.More
	taken := make(map[fusion.Site]int)
	for _, p := range x.People {
		switch {
		case !x.Sites.Has(p.Site):
		case taken[p.Site] == maxFoundAtSite || h.Passed+len(h.People) == maxFound:
			h.More = true
		default:
			taken[p.Site]++
			h.People = append(h.People, p)
		}
	}
}

func (c *change) tellLookupAnswers(h *heldLookup) {
	x := lookupAnswer{ID: h.ID, Sites: h.Untold, People: h.People, More: h.More}
	c.sendLookupOp(op.LookupAnswered, "answer "+h.ID.String(), x, h.AnswerTo)
	h.Passed, h.People, h.Untold = h.Passed+len(h.People), nil, tree.Set{}
	c.Delete(untoldLookupsKey().ID(h.ID))
}

func dueLookups(r kv.Source, now Millis) (due []fusion.ID) {
	kv.Each(r, untoldLookupsKey(), nil, ascending, func(k kv.Key, since Millis) bool {
		if lieApart(since, now, lookupDelay) {
			due = append(due, k.LastID())
		}
		return true
	})
	return due
}

// LookupsDue reports whether a RelayTaking without letters would pass on answers that have waited long enough, or
// look for questions to repeat.
func (v *View) LookupsDue(now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return len(dueLookups(r, now)) > 0 || kv.Has(r, reaskingKey()) })
}

func (c *change) tellDueLookups() {
	c.continueReasking()
	for _, id := range dueLookups(c, c.at()) {
		if h, _ := kv.Get[heldLookup](c, lookupKey(id)); c.Roomy() {
			c.tellLookupAnswers(&h)
			c.Save(lookupKey(id), h)
		}
	}
}

// openLookup is a question that sites below haven't answered yet.
type openLookup struct {
	Question lookupQuestion           `cbor:"1,keyasint"`
	Given    map[fusion.Site]tree.Set `cbor:"2,keyasint,omitempty"` // the sites that each receiver is to ask
}

// passLookup notes whose a question is, and sends it on. The question isn't a circular, because a circular's
// ack could overtake the answer.
func (c *change) passLookup(q lookupQuestion) {
	if !kv.Has(c, q.ownerKey()) {
		c.Save(q.ownerKey(), lookupOwner{By: q.By, Came: c.at()})
	}
	x, _ := kv.Get[openLookup](c, openLookupsKey().ID(q.ID))
	x.Question = q
	c.askSites(x, q.For)
}

// lookupReceivers divides some sites among those that get the question: one level down, or past the sites that
// are cut off.
func (c *change) lookupReceivers(sites tree.Set) map[fusion.Site]tree.Set {
	self, province, reachable := c.self().Number, treeOf(c), routesOf(c).Reachable
	receivers := make(map[fusion.Site]tree.Set)
	for site := range province.Subtree(self, sites.And(province.Members)).Minus(tree.SetOf(self)).All() {
		highest := site
		for s := site; s != self; s = province.Parents.Get(s) {
			if province.Members.Has(s) && (reachable.Has(s) || !reachable.Has(highest)) {
				highest = s
			}
		}
		receivers[highest] = receivers[highest].Or(tree.SetOf(site))
	}
	return receivers
}

func (c *change) askSites(x openLookup, sites tree.Set) {
	var to tree.Set
	given := c.lookupReceivers(sites)
	for receiver := range given {
		to.Add(receiver)
	}
	for receiver, before := range x.Given {
		given[receiver] = given[receiver].Or(before.Minus(sites))
	}
	x.Question.For, x.Given = sites, given
	c.Save(openLookupsKey().ID(x.Question.ID), x)
	c.sendLookupOp(op.LookupAsked, "question "+x.Question.ID.String(), x.Question, to.List()...)
}

// rerouteLookups makes a later command repeat the questions whose way has changed.
func (c *change) rerouteLookups() {
	if kv.Any(c, openLookupsKey()) {
		c.Set(reaskingKey(), kv.Present)
	}
}

func (c *change) continueReasking() {
	if !kv.Has(c, reaskingKey()) {
		return
	}
	for _, x := range kv.List[openLookup](c, openLookupsKey()) {
		if !c.Roomy() {
			return
		}
		if sites := c.sitesToReask(x); !sites.Empty() {
			c.askSites(x, sites)
		}
	}
	c.Delete(reaskingKey())
}

// sitesToReask returns those that haven't answered, and can now be reached through another receiver. A site
// that was restored from a backup isn't asked again, and stays unanswered.
func (c *change) sitesToReask(x openLookup) (sites tree.Set) {
	var asked tree.Set
	for _, given := range x.Given {
		asked = asked.Or(given)
	}
	h, _ := kv.Get[heldLookup](c, lookupKey(x.Question.ID))
	for receiver, now := range c.lookupReceivers(h.Pending.And(asked).And(routesOf(c).Reachable)) {
		sites = sites.Or(now.Minus(x.Given[receiver]))
	}
	return sites
}
