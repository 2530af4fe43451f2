package state

import (
	"regexp"
	"strings"
)

// Meaning travels in fields. The functions here read it from our own words instead, where an old record or an older
// site has no field for it. They never change, whatever becomes of the words that people are shown.

// frozenZoneByText recognises a danger zone's alert that came from an older site.
func frozenZoneByText(a Alert) bool {
	return a.Unit == DutyRoom(a.Unit) && strings.HasPrefix(a.Text, "【危险区】")
}

// frozenPartnerByText recognises the outage of a partner's link in an entry of release 0.3 or earlier.
func frozenPartnerByText(e Entry) bool { return strings.HasPrefix(e.Text, "协同单位 ") }

// FrozenPassedOnTag begins the detail of a refusal whose message went to the duty room. A site doesn't know its
// terminals' versions, and an older one couldn't read an op with a further field.
const FrozenPassedOnTag = "passed on to the duty room: "

// PassedOn reports whether the duty room got the message in place of the recipient who was refused.
func (r SendRefusal) PassedOn() bool { return strings.HasPrefix(r.Detail, FrozenPassedOnTag) }

// FrozenWithoutLifted drops "warning lifted" from the start of a title.
func FrozenWithoutLifted(title string) string { return strings.TrimPrefix(title, CancelledPrefix) }

// These patterns judge the texts of commands without a verdict. Old logs must replay to the same state, so never
// change them: new words belong in package reply. frozenHelpWords matches calls for help, and frozenAllClear the
// phrases that deny them.
var (
	frozenHelpWords = regexp.MustCompile(`(?i)救[命救我人]|求[救助援]|请求[支增救]援|快来人|被[困埋淹]|[困埋]在|出不[来去]了?|落水|` +
		`冲走|[压卡]住了|[受重]伤|骨折|[腿脚手臂膊]断了|流血|[昏晕]倒|昏迷|叫不醒|没有?呼吸|失[踪联]|塌了|决口|溃[堤坝]|着火|` +
		`压在[下里底]|[房屋]子?倒了|快不行了|没气了|水[已都快]*(淹|漫|涨)?到(脖子|胸口|腰|二楼|屋顶)|` +
		`救\s+命|\bs[. ]?o[. ]?s\b|\bhelp\b`)
	frozenAllClear = regexp.MustCompile(
		`(没有|未发现|未|无)(人员?|群众)?(被困|被埋|被淹|落水|[受重]伤|失[踪联]|决口|溃[堤坝])|被困(人员|群众)已(全部)?(救出|解救|转移)`)
)

func hasFrozenHelpWords(text string) bool {
	return (mayHaveHelpWords(text) && frozenHelpWords.MatchString(frozenAllClear.ReplaceAllString(text, ""))) ||
		DeniesExercise(text)
}

// mayHaveHelpWords spares most messages the slow patterns. Every phrase of frozenHelpWords must pass it.
func mayHaveHelpWords(text string) bool {
	for _, mark := range "救求快困埋淹出落冲压卡伤骨断血倒昏叫呼失塌决溃火气脖胸腰楼顶oOpP" {
		if strings.ContainsRune(text, mark) {
			return true
		}
	}
	return false
}
