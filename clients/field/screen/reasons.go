package screen

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
)

// reason returns the words for a refusal's reason, or the reason itself if it has none.
func (w *catalog) reason(reason string) string { return cmp.Or(w.reasons[reason], sanitize(reason)) }

// explain returns the words for an error, or the error's own text if its reason has none.
func (w *catalog) explain(err error) string {
	return cmp.Or(w.reasons[fusion.ReasonOf(err)], err.Error())
}

func reasonsInChinese() map[string]string {
	return map[string]string{
		"bad_kind":           "没有写灾种，如：/report 洪水 被困3",
		"bad_count":          "人数不对",
		"bad_number":         "号码不对，请用 /to 重选",
		"bad_position":       "位置不对，如：/pos 28.45 119.48",
		"bad_precedence":     "没有这个等级，可用 特提、特急、加急、平急、普通",
		"bad_text":           "文字太长或含有不能发送的字符，请分几条发",
		"disk_reserve":       "磁盘已满；紧急时请按两次 F4",
		"store_failed":       "本机存储故障，请重启终端",
		"no_microphone":      "本机没有配置话筒，请打字",
		"no_speech":          "本机没有开通话音，请打字",
		"no_position":        "站点没有值班席",
		"not_a_member":       "本机不在该组",
		"not_joined":         "本机没有加入通话组，请打字",
		"not_member":         "本机不在该组",
		"recipient_not_told": "站点还不知道这个号码",
		"recipient_unknown":  "收件方不存在",
		"unit_revoked":       "本机已停用",
	}
}

func reasonsInEnglish() map[string]string {
	return map[string]string{
		"not_joined":         "this terminal is in no talk group: type instead",
		"bad_kind":           "name the kind, as in /report FIRE injured=2",
		"bad_count":          "a count is out of range",
		"bad_number":         "that is no number; choose one with /to",
		"bad_position":       "that is no position; try /pos 28.45 119.48",
		"bad_precedence":     "no such precedence; see /help",
		"bad_text":           "the text is too long, or has control characters; send it in parts",
		"disk_reserve":       "the disk is full; in an emergency press F4 twice",
		"store_failed":       "the disk has failed; restart the terminal",
		"no_microphone":      "no microphone is set up; please type",
		"no_speech":          "speech is not set up; please type",
		"no_position":        "the site has no duty position",
		"not_a_member":       "not in that group",
		"not_member":         "not in that group",
		"recipient_not_told": "the site doesn't know that number yet",
		"recipient_unknown":  "no such recipient",
		"unit_revoked":       "this terminal is revoked",
	}
}
