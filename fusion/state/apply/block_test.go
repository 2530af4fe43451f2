package apply_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// randomText makes a text of common words, and now and then a long one of rare characters.
func randomText(r *rand.Rand) string {
	words := []string{"永和镇", "水位", "上涨", "Dam", "no. ", "７号", "需要担架", "道路塌方", "请求增援"}
	var b strings.Builder
	for range 1 + r.IntN(12) {
		b.WriteString(words[r.IntN(len(words))])
	}
	if r.IntN(100) == 0 {
		for range 2000 {
			b.WriteRune(rune(0x4E00 + r.IntN(0x5000))) // any CJK character
		}
	}
	return b.String()
}

// searchSeqs returns the messages that Search finds for a query.
func searchSeqs(t *testing.T, s *site, query string) (out []uint64) {
	t.Helper()
	all, _, err := s.view().Search(state.Query{Text: query, Limit: state.MaxLimit})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range all {
		out = append(out, m.Seq)
	}
	return out
}

// indexRecords counts the records of the search index.
func indexRecords(t *testing.T, s *site) (count int) {
	t.Helper()
	const searchTables = "xTYH" // see search/gram.go
	for _, table := range searchTables {
		if err := s.mem.Scan([]byte(string(table)), nil, false, func(_, _ []byte) (bool, error) { count++; return true, nil }); err != nil {
			t.Fatal(err)
		}
	}
	return count
}

func TestBlocksWaitForTheEndOfAStormWhileSearchFindsEverything(t *testing.T) {
	s := sampleSite(t)
	post := func(count int, pause int64) {
		for range count {
			m := messageTo(10002)
			m.Text = "水位上涨"
			s.now += pause - 1000 // each command takes a second by itself
			s.do(command.MessagePost, m)
		}
	}
	post(800, 0)
	if records, found := indexRecords(t, s), searchSeqs(t, s, "上涨"); records != 0 || len(found) != 800 {
		t.Errorf("in the storm: %d records of the index, %d messages found", records, len(found))
	}
	expire := func() state.ExpireChange { return state.ExpireChange{Now: state.Millis(s.now)} }
	if must[bool](t)(s.view().ExpireDue(expire())) {
		t.Error("retention has work during the storm")
	}
	if s.now += 2000; !must[bool](t)(s.view().ExpireDue(expire())) {
		t.Error("retention has no work after the storm")
	}
	s.do(command.Expire, expire())
	post(2, 2000)
	const recordsOfABlock = 3 + 2 // its pairs, its list of them, and its end
	if records, found := indexRecords(t, s), searchSeqs(t, s, "上涨"); records != 3*recordsOfABlock || len(found) != 802 {
		t.Errorf("after it: %d records of the index, %d messages found", records, len(found))
	}
}

func TestBlocksFindWhatReadingEveryTextFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 1))
	s := sampleSite(t)
	for i := range 500 {
		m := messageTo(10002)
		m.Text = randomText(r)
		s.do(command.MessagePost, m)
		if i%200 == 199 {
			s.tidy(state.Millis(s.now - 150_000))
		}
	}
	if indexRecords(t, s) == 0 {
		t.Fatal("there are no blocks")
	}
	kept := must[[]state.Message](t)(s.view().Messages(state.MessageFilter{Limit: state.MaxLimit}))
	for query, written := range map[string]string{
		"水位": "水位", "上涨dam": "上涨Dam", "7号需要担架": "７号需要担架", "no. 道路": "no. 道路", "塌方": "塌方",
		"镇镇": "镇镇", "永": "永", "ＤＡＭ": "Dam", "nothing of the kind": "nothing",
	} {
		var want []uint64
		for _, m := range kept {
			if strings.Contains(m.Text, written) {
				want = append(want, m.Seq)
			}
		}
		if got := searchSeqs(t, s, query); !slices.Equal(got, want) {
			t.Errorf("%q: %d found, want %d", query, len(got), len(want))
		}
	}
	s.tidy(state.Millis(s.now + 10_000_000))
	if left := indexRecords(t, s); left != 0 {
		t.Errorf("%d records of the index are left when all messages are gone", left)
	}
}

func TestABlockIsNeverTooLargeForTheCommandThatCompletesIt(t *testing.T) {
	s := sampleSite(t)
	r := rand.New(rand.NewPCG(1, 2))
	texts := make([]string, 18)
	for i := range texts {
		var b strings.Builder
		for b.Len() < state.MaxText-4 {
			b.WriteRune(rune('!' + r.IntN(0x700)))
		}
		texts[i] = strings.Map(func(r rune) rune {
			if r >= 0x7F && r < 0xA0 { // control characters would be refused
				return '+'
			}
			return r
		}, b.String())
	}
	for i, text := range texts {
		m := messageTo(10002)
		m.Text = fmt.Sprint(i, " ") + strings.ToValidUTF8(text[:len(text)/2], "")
		if i%3 == 0 { // a batch that already writes much
			var all []command.Command
			for range 4 {
				all = append(all, s.command(command.MessagePost, m))
			}
			s.do(command.Batch, state.BatchChange{Commands: all})
			continue
		}
		s.do(command.MessagePost, m)
	}
	for i, text := range texts {
		if i%3 == 0 {
			continue
		}
		if got := searchSeqs(t, s, strings.ToValidUTF8(text[:12], "")); len(got) == 0 {
			t.Errorf("message %d is not found", i)
		}
	}
}

// longestText returns a text of the greatest length in which all pairs of characters differ.
func longestText(first rune) string {
	text := make([]rune, state.MaxText)
	for i := range text {
		text[i] = first + rune(i)
	}
	return string(text)
}

func TestALongTextIsNeverTooLargeForTheCommandThatForgetsIt(t *testing.T) {
	s := sampleSite(t)
	long := longestText('一')
	for _, text := range []string{string([]rune(long)[:3990]), long, long, long, "水位", "水位"} {
		m := messageTo(10002)
		m.Text = text
		s.do(command.MessagePost, m)
	}
	for range 6 { // one command has a limit
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now), Messages: state.Millis(s.now + 10_000_000)})
	}
	if left := indexRecords(t, s); left != 0 {
		t.Errorf("%d records of the index are left when all messages are gone", left)
	}
}

// The long messages come behind as many others as one command accepts.
func TestALongTextHoldsUpNothingOfAnotherSite(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	for i := range state.MaxLetters {
		m := messageTo(10100)
		if i >= state.MaxLetters-10 && i%2 == 0 {
			m.Text = longestText('一')
		}
		a.do(command.MessagePost, m)
	}
	for letters := a.owed(2); len(letters) > 1; letters = a.owed(2) { // the last letter is an acknowledgement
		x := state.RelayTaking{From: 1}
		for _, l := range letters[:min(len(letters), state.MaxLetters)] {
			x.Letters = append(x.Letters, state.RelayLetter{Dest: 2, Data: l})
		}
		b.do(command.RelayTake, x)
		a.take(2, b.owed(1)...)
	}
	if got := searchSeqs(t, b, "一丁"); len(got) != 5 {
		t.Errorf("%d long messages are found, want 5", len(got))
	}
}
