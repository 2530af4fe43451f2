package api

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"strings"
)

// tag is a chapter of the description.
type tag struct {
	Name, Description string

	paths string // the first words of its paths
}

var tags = []tag{
	{"Sessions", "Logging in, and the caller's own account.", "login logout me"},
	{"Users", "Users, API keys and approvals.", "users keys locks approvals"},
	{"Units", "Units, the address book, and imports of people.", "units people presence numbers contacts lookups " +
		"import imports former-names person-statuses extensions registrations"},
	{"Groups", "Talk groups, their members, and patches.", "groups members patches"},
	{"Positions", "Dispatch positions and duty rosters.", "positions roster absences on-duty"},
	{"Devices", "Smartphones, and Mumble and TAK apps.", "phones mumble tak"},
	{"Messages", "Messages, files, and how far they got.", "messages uploads files deliveries unopened-threads"},
	{"Alerts", "Calls for help (SOS), and the queue of all that needs a human.", "alerts queue"},
	{"Events", "Changes at the site, by polling or on the WebSocket.", "events ws"},
	{"Warnings", "Warnings, call lists, and their confirmations.", "warnings warning-templates hazards divisions " +
		"arrivals call-lists call-rules notices notice-gaps speech reach-tests reachability signoffs bulletins"},
	{"Orders", "Orders and roll-calls.", "orders roll-calls unrecorded-orders"},
	{"Calls", "Calls and conferences.", "calls conferences"},
	{"Recordings", "Recorded push-to-talk speech, and exports.", "bursts export"},
	{"Map", "Locations, tracks, annotations and base maps.", "fixes tracks track-policy annotations layers maps"},
	{"Incidents", "The duty log, incidents and their reports.", "entries incidents reports report-chains " +
		"report-kinds report-rules field-reports unarrived-reports"},
	{"Plans", "Plans, exercises and reviews.", "plans plan-runs tasks exercises timelines"},
	{"Video", "Cameras and their recordings, WHIP and WHEP.", "video whip whep hls"},
	{"Situation", "The situation screen.", "situation"},
	{"Partners", "Other organisations, and what is disclosed to them.", "partners partner disclosures"},
	{"Sites", "This site, other sites, and the links between them.", "site nameplate sites site-contacts network " +
		"thin-line ways contents join-codes first-page sharings"},
	{"Operation", "Health, problems and the audit log.", "status nodes gateways problems checkups audit healthz " +
		"readyz metrics openapi.yaml"},
}

func partsOfPath(rt route) []string {
	_, path, _ := strings.Cut(rt.pattern, " /")
	return strings.Split(path, "/")
}

func tagOf(rt route) string {
	for _, t := range tags {
		if slices.Contains(strings.Fields(t.paths), partsOfPath(rt)[0]) {
			return t.Name
		}
	}
	return otherTag.Name
}

// otherTag has the routes whose path no tag names.
var otherTag = tag{"Other", "Further objects.", ""}

func tagsOf(routes []route) []tag {
	if slices.ContainsFunc(routes, func(rt route) bool { return tagOf(rt) == otherTag.Name }) {
		return append(slices.Clone(tags), otherTag)
	}
	return tags
}

// operationID names an operation by its method and path, such as listUnits, getUnit, createMessage or ackAlert.
// Generated clients use the name, so a released one never changes.
func operationID(rt route) string {
	method, _ := rt.address()
	parts := partsOfPath(rt)
	verb := map[string]string{
		"GET": "get", "POST": "create", "PUT": "set", "PATCH": "change", "DELETE": "delete",
	}[method]
	switch last := len(parts) - 1; {
	case method == http.MethodGet && !isVariable(parts[last]) && hasItems(rt.handler.replies[0]):
		verb = "list"
	case method == http.MethodPost && last > 0 && !strings.HasSuffix(parts[last], "s"):
		verb, parts = parts[last], parts[:last]
	}
	words := []string{verb}
	for i, part := range parts {
		switch {
		case isVariable(part):
		case part == "me":
			words = append(words, "own")
		case i < len(parts)-1 || method == http.MethodPost:
			words = append(words, singular(part))
		default:
			words = append(words, part)
		}
	}
	return cmp.Or(operationIDs[rt.pattern], camelCase(strings.Join(words, "-")))
}

func hasItems(reply any) bool {
	t := reflect.TypeOf(reply)
	return isJSON(reply) && t.Kind() == reflect.Struct &&
		slices.ContainsFunc(membersOfType(t), func(m member) bool { return m.name == "items" })
}

func singular(word string) string {
	for _, ending := range [][2]string{{"ies", "y"}, {"ches", "ch"}, {"uses", "us"}, {"people", "person"}, {"s", ""}} {
		if stem, found := strings.CutSuffix(word, ending[0]); found {
			return stem + ending[1]
		}
	}
	return word
}

func camelCase(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == '-' || r == '.' })
	for i, word := range words[1:] {
		words[i+1] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(words, "")
}

// operationIDs has the names that the rule would get wrong.
var operationIDs = map[string]string{
	"POST /alerts":                       "raiseAlert",
	"POST /alerts/{id}/play":             "markAlertAsPlay",
	"POST /phones/alert":                 "raiseAlertOfEndedPhone",
	"POST /alerts/{id}/real":             "markAlertReal",
	"POST /arrivals/{id}/dismiss":        "dismissArrival",
	"POST /calls/{id}/dismiss":           "dismissCall",
	"POST /calls/{id}/return":            "returnCall",
	"POST /calls/{id}/hang":              "hangUpCall",
	"POST /groups/temporary":             "createTemporaryGroup",
	"POST /groups/{n}/requests/{site}":   "answerGroupRequest",
	"GET /healthz":                       "getHealth",
	"GET /hls/{ticket}/{file}":           "getHlsByTicket",
	"POST /import":                       "importPeople",
	"POST /imports/{id}/answers":         "answerImport",
	"POST /imports/{id}/groups":          "setImportGroups",
	"POST /imports/{id}/printed":         "markImportPrinted",
	"GET /incidents/items":               "listOpenIncidentItems",
	"POST /incidents/{id}/phoned":        "markIncidentPhoned",
	"POST /incidents/{id}/waive":         "waiveIncidentReport",
	"GET /keys/rights/{name}":            "listKeyRights",
	"POST /layers/file":                  "readLayerFile",
	"POST /login":                        "login",
	"POST /login/alert":                  "raiseAlertWithPassword",
	"POST /logout":                       "logout",
	"POST /lookups/{id}/units/{n}":       "adoptLookupUnit",
	"GET /maps/{id}/{z}/{x}/{y}":         "getMapTile",
	"GET /me":                            "getMe",
	"POST /me/active":                    "keepSessionActive",
	"POST /me/consent":                   "giveConsent",
	"POST /me/overtime":                  "extendSession",
	"POST /me/password":                  "changePassword",
	"POST /me/renew":                     "renewSession",
	"POST /me/token":                     "getSessionToken",
	"POST /me/totp":                      "beginTotp",
	"DELETE /me/totp":                    "deleteTotp",
	"POST /me/totp/confirm":              "confirmTotp",
	"POST /members/move":                 "moveMembers",
	"POST /messages":                     "sendMessage",
	"GET /numbers/free":                  "getFreeNumber",
	"POST /orders":                       "giveOrder",
	"POST /orders/{id}/call-list":        "createOrderCallList",
	"POST /orders/{id}/reached":          "confirmOrder",
	"GET /partner/picture":               "getDisclosedSituation",
	"POST /people/merge":                 "mergePeople",
	"POST /person-statuses/{n}/handled":  "markPersonStatusHandled",
	"POST /phones":                       "enrolPhone",
	"POST /phones/preview":               "previewEnrolment",
	"POST /phones/proof":                 "sendEnrolmentProof",
	"POST /phones/session":               "loginPhone",
	"GET /phones/waiting":                "listWaitingPhones",
	"POST /plan-runs/{id}/level":         "setPlanRunLevel",
	"POST /reach-tests":                  "startReachTests",
	"POST /reach-tests/stop":             "stopReachTests",
	"GET /readyz":                        "getReadiness",
	"POST /reports/{id}/receipt":         "takeOverReport",
	"POST /sites/{site}/lost":            "reportSiteLost",
	"POST /situation/pictures/{id}":      "watchSituationVideo",
	"GET /video/sources/{id}/hls/{file}": "getVideoSourceHls",
	"POST /video/sources/{id}/ticket":    "createVideoSourceTicket",
	"POST /warnings":                     "issueWarning",
	"POST /warnings/import":              "importWarnings",
	"POST /ways":                         "previewWays",
	"POST /ways/order":                   "previewOrderWays",
	"POST /ways/warning":                 "previewWarningWays",
	"GET /ways/{id}":                     "listWays",
	"POST /whep/{id}":                    "watchByWhep",
	"POST /whip":                         "publishByWhip",
	"GET /ws":                            "openWebSocket",
}
