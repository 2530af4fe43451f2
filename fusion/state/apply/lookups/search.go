package lookups

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/search"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file matches the words of a lookup. A word that names a place chooses the sites to ask, and the other words
// are sought in each site's address book. A division is an administrative area, such as a county or a township.

// maxLookupCandidates limits the people whom one lookup decodes, because other commands wait meanwhile.
const maxLookupCandidates = 1000

// searchAddressBook returns this site's closest matches, and whether there may be more.
func searchAddressBook(c *apply.Change, words []string) (people []state.FoundPerson, more bool) {
	type match struct {
		person state.FoundPerson
		score  int
	}
	var matches []match
	self := c.Self().Number
	candidates := lookupCandidates(c, self, words)
	for _, n := range candidates {
		u, _ := kv.Get[state.Unit](c, table.Unit.Of(n))
		x, _ := kv.Get[state.Contact](c, table.Contact.Of(n))
		p := state.FoundPerson{Site: self, Name: u.Label(), Kind: u.Kind, Org: u.Org, Duty: x.Duty, Mobiles: x.Mobiles}
		if !n.InBook() { // a person who is only in the address book is given out without a unit's number
			p.Unit = n
		}
		if score := p.Closeness(words); score > 0 && !u.Revoked && u.Kind != state.GatewayUnit {
			matches = append(matches, match{p, score})
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return b.score - a.score })
	for _, m := range matches[:min(len(matches), state.MaxFoundAtSite)] {
		people = append(people, m.person)
	}
	return people, len(matches) > state.MaxFoundAtSite || len(candidates) == maxLookupCandidates
}

// lookupCandidates lists our units whose records contain all words. It needn't decode them, since CBOR stores
// text as it is.
func lookupCandidates(r kv.Source, self fusion.Site, words []string) (units []fusion.Number) {
	inContact := make(map[fusion.Number]uint)
	kv.Scan(r, table.Contact.Key(), nil, kv.Ascending, func(k kv.Key, record []byte) bool {
		if found := wordsInRecord(record, words); found != 0 {
			inContact[k.LastNumber()] = found
		}
		return true
	})
	allWords := uint(1)<<len(words) - 1
	kv.Scan(r, table.Unit.Key(), nil, kv.Ascending, func(k kv.Key, record []byte) bool {
		n := k.LastNumber()
		if (n.Site() == self || n.InBook()) && inContact[n]|wordsInRecord(record, words) == allWords {
			units = append(units, n)
		}
		return len(units) < maxLookupCandidates
	})
	return units
}

// wordsInRecord returns a bit for each word that a record contains.
func wordsInRecord(record []byte, words []string) (found uint) {
	text := search.Fold(string(record))
	for i, word := range words {
		if strings.Contains(text, word) {
			found |= 1 << i
		}
	}
	return found
}

const (
	maxLookupWords = 8
	// divisionEndings are the last characters in the names of divisions, from province (省) to subdistrict (街道).
	divisionEndings = "省市州盟县区旗镇乡道"
)

func lookupWords(text string) ([]string, error) {
	if err := checkLookupWords([]string{text}); err != nil {
		return nil, err
	}
	words := strings.Fields(search.Fold(text))
	return words, checkLookupWords(words)
}

func checkLookupWords(words []string) error {
	all := strings.Join(words, "")
	if len(words) > maxLookupWords || !state.Printable(all, state.MaxName) || utf8.RuneCountInString(all) < 2 {
		return refuse.Bad("bad_lookup", "a lookup has at least 2 characters, and at most %d octets in %d words",
			state.MaxName, maxLookupWords)
	}
	return nil
}

// namesSite reports whether a word begins a site's name, or is a division in it. So 松阳, 古市 and 古市镇 name
// "松阳县古市镇值班室" (Songyang County, Gushi Town, duty room), but 值班 (duty) doesn't.
func namesSite(word string, site tree.Entry) bool {
	before, after, found := strings.Cut(search.Fold(site.Name), word)
	if !found || utf8.RuneCountInString(word) < 2 {
		return false
	}
	return before == "" || endsAsDivision(word) || strings.IndexAny(after, divisionEndings+"街") == 0
}

func namesAnySite(word string, sites []tree.Entry) bool {
	return slices.ContainsFunc(sites, func(e tree.Entry) bool { return namesSite(word, e) })
}

func endsAsDivision(word string) bool { return strings.TrimRight(word, divisionEndings) != word }

// splitPlaces splits "古市镇镇长" into 古市镇 (Gushi Town) and 镇长 (mayor), since Chinese is typed without blanks.
func splitPlaces(words []string, sites []tree.Entry) []string {
	for i := 0; i < len(words) && len(words) < maxLookupWords; i++ {
		word, cut := words[i], 0
		for end := range word {
			if endsAsDivision(word[:end]) && namesAnySite(word[:end], sites) {
				cut = end
			}
		}
		if cut > 0 && !namesAnySite(word, sites) {
			words = slices.Replace(words, i, i+1, word[:cut], word[cut:])
		}
	}
	return words
}

// sitesMeant narrows a lookup to the sites that its words name, with those below and above them: a county's
// address book often has the heads of its townships. In sites, each comes after its parent.
func sitesMeant(words []string, t *tree.Tree, sites []tree.Entry) (meant, named tree.Set) {
	meant = t.Listed
	for _, word := range words {
		var within, above tree.Set
		for _, e := range sites {
			if namesSite(word, e) {
				named.Add(e.Site)
				within.Add(e.Site)
				above = above.Or(tree.SetOf(t.Above(e.Site)...))
			} else if within.Has(t.Parents.Get(e.Site)) {
				within.Add(e.Site)
			}
		}
		if !within.Empty() {
			meant = meant.And(within.Or(above))
		}
	}
	return meant, named
}

// wordsForPeople leaves out the words that name this site or one above it, since they fit everybody here.
func wordsForPeople(c *apply.Change, words []string) []string {
	self, province := c.Self().Number, state.TreeOf(c)
	var path []tree.Entry
	for _, s := range append(province.Above(self), self) {
		path = append(path, state.EntryOf(c, province, s))
	}
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return namesAnySite(word, path) })
}
