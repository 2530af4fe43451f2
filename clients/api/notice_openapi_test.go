package api

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

func noticeOperations() map[string]operation {
	return map[string]operation{
		"POST /warnings": {"Issue a warning. Empty texts come from the template. The notice's ID is the " +
			"Idempotency-Key.", notify.WarningDraft{}, wire.NoticeInfo{}, ""},
		"POST /warnings/preview": {"What a draft would say, how many people of this site it is for, and whom it " +
			"wouldn't reach. Nothing is sent.", notify.WarningDraft{}, wire.WarningPreview{}, ""},
		"POST /warnings/{id}/update": {"Replace a warning by a new notice. Hazard, colour, area and audience stay unless they are given.", notify.WarningDraft{}, wire.NoticeInfo{}, ""},
		"POST /warnings/{id}/extend": {"Replace a warning by a new notice with a later end.", wire.WarningExtension{}, wire.NoticeInfo{}, ""},
		"POST /warnings/{id}/cancel": {"Cancel a warning. The answer is the new notice that tells its recipients.", wire.NoticeNote{}, wire.NoticeInfo{}, ""},
		"POST /warnings/import":      {"Distribute the warnings of a file in CAP or the national layout, also zipped. check=1: only say what it contains.", media("application/octet-stream"), list{wire.ImportedWarning{}}, "check"},
		"POST /call-lists":           {"Call people until they confirm, without a warning.", notify.CallListDraft{}, wire.NoticeInfo{}, ""},

		"GET /warning-templates":                      {"The templates by hazard and colour; revision 0: built in.", nil, list{state.WarningTemplate{}}, ""},
		"PUT /warning-templates/{hazard}/{colour}":    {"Change a template, or make one for another hazard.", state.WarningTemplate{}, state.WarningTemplate{}, ""},
		"DELETE /warning-templates/{hazard}/{colour}": {"Return to the built-in template.", nil, state.WarningTemplate{}, ""},

		"GET /divisions": {"The divisions of this site, its people and its enrolled sites. Townships and " +
			"villages are named after their people's organisations.", nil, list{notify.KnownDivision{}}, ""},
		"GET /contacts/{n}": {"One entry of the address book. It is empty if the unit has none.", nil, state.Contact{}, ""},
		"GET /notices": {"Warnings and call lists, the newest first; open=1: those that haven't ended.", nil,
			list{wire.NoticeInfo{}}, "open from to limit cursor"},
		"GET /notices/{id}": {"A notice with its tallies by site, the sites that are silent, and how it " +
			"left by outlets and announcements.", nil, wire.NoticeInfo{}, ""},
		"GET /notice-gaps": {"The open notices that a site hasn't answered or has stopped sending, or that an " +
			"outlet or a group hasn't taken.", nil, list{wire.NoticeGaps{}}, ""},
		"POST /notices/{id}/stop": {"Stop sending and calling for a notice at this site. Nobody is told; a warning " +
			"is lifted by cancel.", nil, wire.NoticeInfo{}, ""},
		"GET /notices/{id}/places": {"Coverage by the divisions of a level (township unless given), within a division.",
			nil, list{state.PlaceTally{}}, "level division"},
		"GET /notices/{id}/recipients": {"The evidence for each person, by site and unit. state is unreached, " +
			"unreachable, reached, unconfirmed, confirmed, answered (also by a deputy), to_call, calling or " +
			"overdue; q finds names and duties. While next is given there may be more, also after a page that isn't " +
			"full.", nil, list{state.Recipient{}}, "state site division q limit cursor"},

		"POST /notices/{id}/recipients/{unit}/confirm": {"Note that a person of this site has confirmed by word.", wire.NoticeNote{}, state.Recipient{}, ""},
		"POST /notices/{id}/recipients/{unit}/take":    {"Take over calling a person. A call that is under way (calling) is connected to the caller; otherwise the caller dials. The system doesn't call for five minutes.", nil, state.Recipient{}, ""},
		"POST /notices/{id}/recipients/{unit}/release": {"Let the system call the person again.", nil, state.Recipient{}, ""},

		"GET /me/notices":             {"The caller's own notices that haven't ended, the newest first.", nil, list{wire.OwnNotice{}}, ""},
		"POST /notices/{id}/receipts": {"Say that one's own notice was delivered, read or confirmed.", wire.NoticeReceipt{}, nil, ""},
	}
}
