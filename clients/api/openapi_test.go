package api

import (
	"bytes"
	"encoding"
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/files"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

var update = flag.Bool("update", false, "write openapi.yaml anew")

// operation describes what a route's code doesn't show.
type operation struct {
	summary string
	body    any    // a value of the body's type; nil: no body
	reply   any    // a value of the answer's type; nil: status 204; list{x}: a list; media("…"): not JSON
	query   string // query parameters, separated by blanks
}

type list struct{ of any }
type media string

func operations() map[string]operation {
	type password struct {
		Old string `json:"old"`
		New string `json:"new"`
	}
	type code struct {
		Code string `json:"code"`
	}
	type secret struct {
		Password string `json:"password"`
	}
	type exercise struct {
		Exercise string `json:"exercise"`
	}
	type patch struct {
		Name   string          `json:"name"`
		Groups []fusion.Number `json:"groups"`
	}
	type receipt struct {
		Recipient fusion.Number      `json:"recipient"`
		State     state.ReceiptState `json:"state"`
	}
	type kept struct {
		Keep bool `json:"keep"`
	}
	m := map[string]operation{
		"GET /healthz":      {"The process serves.", nil, media("text/plain"), ""},
		"GET /readyz":       {"The node can do its work.", nil, media("text/plain"), ""},
		"GET /metrics":      {"Prometheus metrics, for loopback or with the metrics token.", nil, media("text/plain"), ""},
		"GET /openapi.yaml": {"This description.", nil, media("application/yaml"), ""},

		"POST /login":           {"Log in. needs_totp asks for the second factor.", wire.LoginRequest{}, wire.LoginReply{}, ""},
		"POST /logout":          {"End the session.", nil, nil, ""},
		"GET /me":               {"Who is logged in and what it may do.", nil, wire.Me{}, ""},
		"POST /me/token":        {"The token of the own session, for a page that goes on at another node.", nil, wire.TokenReply{}, ""},
		"POST /me/renew":        {"Prove oneself again, so that the own session lasts for another term. needs_totp asks for the second factor.", wire.RenewRequest{}, wire.RenewReply{}, ""},
		"POST /me/password":     {"Change the own password; the other sessions end.", password{}, nil, ""},
		"POST /me/totp":         {"Begin to set up a second factor.", secret{}, TOTPReply{}, ""},
		"POST /me/totp/confirm": {"Confirm the second factor with a code.", code{}, nil, ""},
		"DELETE /me/totp":       {"Take the second factor away.", secret{}, nil, ""},

		"GET /site":          {"The site and the nodes to re-home to.", nil, wire.SiteInfo{}, ""},
		"PUT /site/exercise": {"Begin or (empty) end an exercise.", exercise{}, wire.SiteInfo{}, ""},

		"GET /groups":                       {"The groups that one may see; limit and cursor give it in pages, q finds names and numbers.", nil, list{state.Group{}}, "limit cursor q"},
		"PUT /groups/{n}":                   {"Make (revision 0) or change a group.", state.Group{}, state.Group{}, ""},
		"DELETE /groups/{n}":                {"Remove a group.", nil, nil, "revision"},
		"GET /groups/{n}/members":           {"The members of a group; limit and cursor give it in pages, q finds names and numbers.", nil, list{state.Member{}}, "limit cursor q"},
		"PUT /groups/{n}/members/{unit}":    {"Make a unit a member, or change its right.", state.Member{}, state.Member{}, ""},
		"DELETE /groups/{n}/members/{unit}": {"Take a unit out of a group.", nil, nil, ""},
		"GET /groups/edits":                 {"Which groups are shared with other sites, and edits of groups whose home is another site: those made here, and those that others ask of us.", nil, wire.Edits{}, ""},
		"POST /groups/{n}/requests/{site}":  {"Accept or refuse what another site wants a group of ours to be.", wire.EditAnswer{}, nil, ""},
		"DELETE /groups/{n}/overlay":        {"Take an edit of another site's group back, or put one away that was answered.", nil, nil, ""},
		"POST /groups/temporary":            {"Make a temporary group of units and of the members of groups.", Temporary{}, state.Group{}, ""},
		"GET /units":                        {"All units; limit and cursor give it in pages, q finds names and numbers.", nil, list{state.Unit{}}, "limit cursor q"},
		"PUT /units/{n}":                    {"Make or change a unit. instead names somebody of the address book who gets this number.", state.Unit{}, state.Unit{}, "instead"},
		"DELETE /units/{n}":                 {"Remove a unit.", nil, nil, "revision"},
		"PUT /units/{n}/fix":                {"Say where a unit is. The newest counts.", state.Fix{}, state.Fix{}, ""},
		"GET /fixes":                        {"Where units were last: of all for dispatchers, of oneself for others; limit and cursor give it in pages.", nil, list{state.Fix{}}, "limit cursor q"},
		"GET /people":                       {"Which unit each user is; limit and cursor give it in pages, q finds names and numbers.", nil, list{wire.Person{}}, "limit cursor q"},
		"GET /users":                        {"All users; limit and cursor give it in pages, q finds names and numbers.", nil, list{state.User{}}, "limit cursor q"},
		"PUT /users/{name}":                 {"Make or change a user. The answer is the user, or with the password that was made, once.", wire.UserPut{}, wire.UserPut{}, ""},
		"DELETE /users/{name}":              {"Remove a user; its sessions end.", nil, nil, ""},
		"GET /extensions":                   {"All telephone accounts; limit and cursor give it in pages, q finds names and numbers.", nil, list{state.Extension{}}, "limit cursor q"},
		"PUT /extensions/{n}":               {"Make or change a telephone account. The answer is the account, or with the password that was made, once.", wire.ExtensionPut{}, wire.ExtensionPut{}, ""},
		"DELETE /extensions/{n}":            {"Remove a telephone account.", nil, nil, "revision"},
		"GET /imports":                      {"Lists of people on their way into the record, and those whose account sheets wait to be printed.", nil, list{wire.Import{}}, ""},
		"POST /imports":                     {"Give a list of people, as CSV or .xlsx with up to 100,000 rows. It is checked behind the scenes; nothing is imported yet.", media("application/octet-stream"), wire.Import{}, "name"},
		"GET /imports/{id}":                 {"How far an import is.", nil, wire.Import{}, ""},
		"DELETE /imports/{id}":              {"Stop an import, or forget a list. Rows that are in the record stay.", nil, nil, ""},
		"GET /imports/{id}/rows":            {"The rows of a list and what becomes of them; wrong=1: those with an error or a warning.", nil, list{wire.ImportLine{}}, "wrong cursor limit"},
		"POST /imports/{id}/start":          {"Bring a checked list in, behind the scenes.", nil, wire.Import{}, ""},
		"GET /imports/{id}/sheets":          {"The account sheets of an import with their passwords, as long as nobody has said that they are printed.", nil, list{wire.AccountSheet{}}, "cursor limit"},
		"POST /imports/{id}/printed":        {"The account sheets are printed: their passwords can't be fetched again.", nil, nil, ""},
		"POST /import":                      {"Units, contacts, users, extensions and memberships from a CSV file; nothing is applied when a row is wrong, or with check=1. A row without a number means the person of that name, or a new one. own=1: do what the caller has the right to do, and say what is left to another administrator.", media("text/csv"), wire.ImportReply{}, "check own"},
		"GET /positions":                    {"All desks.", nil, list{state.Position{}}, ""},
		"PUT /positions/{n}":                {"Make or change a desk.", state.Position{}, state.Position{}, ""},
		"DELETE /positions/{n}":             {"Remove a desk.", nil, nil, "revision"},
		"GET /positions/{n}/groups":         {"The groups that belong to a desk, for who sits there or administers: its console listens to them when somebody sits down.", nil, state.PositionGroups{}, ""},
		"PUT /positions/{n}/groups":         {"Say which these are.", state.PositionGroups{}, state.PositionGroups{}, ""},
		"POST /positions/{n}/take":          {"Sit down at a desk.", noteBody{}, state.Position{}, ""},
		"POST /positions/{n}/leave":         {"Leave a desk.", noteBody{}, state.Position{}, ""},
		"GET /positions/{n}/handovers":      {"Shift changes, the newest first.", nil, list{state.Handover{}}, "limit cursor"},
		"GET /positions/{n}/log":            {"The shift log.", nil, wire.ShiftLog{}, "from to"},
		"GET /patches":                      {"Standing patches.", nil, list{state.Patch{}}, ""},
		"POST /patches":                     {"Join groups under one floor.", patch{}, state.Patch{}, ""},
		"DELETE /patches/{id}":              {"Part a patch.", nil, nil, ""},
		"GET /messages":                     {"Messages, the newest first; q searches; receipts=1 adds the caller's receipts, and how far what goes to other sites has come. unread_texts=1 gives the texts from outside that no dispatcher has read, the oldest first.", nil, wire.MessagePage{}, "to before limit q cursor receipts unread_texts"},
		"POST /messages":                    {"Send a message: answered when it is committed. Its ID is the Idempotency-Key. A phone's message goes to the duty room if it has no recipient, or one that can't have it.", wire.MessageRequest{}, state.Message{}, ""},
		"GET /messages/{id}/receipts":       {"The receipts of a message.", nil, list{state.Receipt{}}, ""},
		"GET /contents":                     {"Which attachments and recordings of other sites are on their way, and how much of each has come.", nil, list{state.Content{}}, ""},
		"GET /messages/{id}/carriage":       {"How far a message has come on its way to each other site that gets it.", nil, list{wire.CarriageInfo{}}, ""},
		"POST /messages/{id}/receipts":      {"Say that a message was delivered, read or signed for.", receipt{}, state.Receipt{}, ""},
		"POST /messages/{id}/keep":          {"Flag a message, so that retention passes it over.", kept{}, nil, ""},
		"POST /uploads":                     {"Begin an upload, or find the one of the same content.", files.Promise{}, wire.Upload{}, ""},
		"GET /uploads/{id}":                 {"How far an upload has come.", nil, wire.Upload{}, ""},
		"PATCH /uploads/{id}":               {"The octets from the header Upload-Offset on. Acknowledged octets are on disk.", media("application/octet-stream"), wire.Upload{}, ""},
		"GET /files/{hash}":                 {"A file's content; Range works.", nil, media("application/octet-stream"), "name type"},
		"GET /alerts":                       {"Alerts, the newest first; open=1: those that are not cleared, all at once or, from cursor=0 on, in pages.", nil, list{state.Alert{}}, "open limit cursor q"},
		"POST /alerts":                      {"Raise an emergency alert. A group, place or text that does not fit is left out. Further alerts of one phone or user are gathered into its open one, which is the answer.", wire.AlertRequest{}, state.Alert{}, ""},
		"POST /alerts/{id}/ack":             {"Take an alert, in the name of the own desk.", wire.AlertDeed{}, state.Alert{}, ""},
		"POST /alerts/{id}/clear":           {"End an alert, with its result. For a minute, and until somebody takes it, the person who raised it needs no right `talk_anywhere` for that.", wire.AlertDeed{}, state.Alert{}, ""},
		"GET /bursts":                       {"Recorded talk bursts, the newest first; carriages=1: and which other sites have each.", nil, wire.BurstPage{}, "group call talker from to before limit cursor carriages"},
		"GET /bursts/{id}":                  {"One burst. late: another site's, which was not heard here live, or not all of it; arrived: since when its recording is here.", nil, state.Burst{}, ""},
		"GET /bursts/{id}/carriage":         {"Which other sites have a burst: waiting, arrived (they know of it, and have it not yet), live, late, gone (we have it no more), expired, evicted.", nil, list{wire.CarriageInfo{}}, ""},
		"GET /bursts/{id}/audio":            {"The recording as Ogg Opus, as MP4 for iPhones (as=mp4), or as it is stored (raw=1); Range works.", nil, media("audio/ogg"), "raw as"},
		"POST /bursts/{id}/keep":            {"Flag a burst, so that retention passes it over.", kept{}, nil, ""},
		"GET /export":                       {"A time range as ZIP, with a manifest of hashes. sound=1: the recordings alone, for people: a table with names and Beijing time, and WAV files; talker chooses those of one unit.", nil, media("application/zip"), "from to groups video sound talker"},
		"GET /calls":                        {"Live calls.", nil, list{wire.CallInfo{}}, ""},
		"GET /calls/log":                    {"Past calls, the newest first.", nil, list{state.CallRecord{}}, "number result from to limit cursor"},
		"POST /calls":                       {"Place a call.", wire.Placing{}, wire.CallInfo{}, ""},
		"GET /roll-calls":                   {"Roll-calls and orders, the newest first: who was called, who answered, who did not. A caller without the right `admit_call` or `replay_all` gets the orders that it is to confirm, with its own entry.", nil, list{state.RollCall{}}, "from to limit cursor"},
		"POST /orders":                      {"Give an order that everybody in some groups, and in all that is patched to them, hears and confirms; who has is in the roll-calls. Status 202 with `unrecorded` says that the signal sounds, but the order is not stored yet.", orderRequest{}, wire.GivenOrder{}, ""},
		"POST /orders/{id}/reached":         {"Note that somebody has confirmed an order by word: the caller himself or, with the right `talk_anywhere`, a person that the caller has spoken with.", reachedRequest{}, nil, ""},
		"POST /roll-calls":                  {"Call a list of units, so many at a time; who answers is let into the group.", rollRequest{}, state.RollCall{}, ""},
		"POST /roll-calls/{id}/stop":        {"End a roll-call of this node early, or an order of any.", nil, nil, ""},
		"GET /conferences":                  {"Conferences, the newest first.", nil, list{state.Conference{}}, "limit cursor"},
		"POST /conferences":                 {"Open a conference: a full-duplex group of its own, whose first in the line leads it.", wire.ConferenceRequest{}, state.Conference{}, ""},
		"GET /conferences/{id}":             {"A conference, who was called and came, and its minutes.", nil, wire.ConferenceInfo{}, ""},
		"POST /conferences/{id}/acts":       {"Do something in a conference. act is one of call, lock, quiet, mute, remove, hand, lead, show, decide, note, end; all but the own hand is for the chair.", wire.ConferenceDeed{}, state.Conference{}, ""},
		"GET /events":                       {"Durable events after a sequence number; fewer than limit: these were the last.", nil, list{state.Event{}}, "after limit cursor"},
		"GET /audit":                        {"The audit chain from an entry on; without from: its end. With who, since, until or kind, or newest=true, a search, the newest first: who is a part of a user's log-in or name, kind a list of actions or their first words. While next is given there may be more, also after a page that isn't full.", nil, list{state.Audit{}}, "from limit cursor newest who since until kind"},
		"GET /status":                       {"What the node is doing.", nil, wire.Status{}, ""},
		"GET /sites":                        {"How it stands with other sites, as all nodes of this one know it.", nil, list{wire.SiteState{}}, ""},
		"GET /sites/{site}/name":            {"The name of another site. Every user may ask.", nil, wire.SiteName{}, ""},
		"POST /sites/{site}/lost":           {"Hold a site for lost (失联): nobody there answers by any means that is at hand. It ends by itself when the site is heard again.", wire.LostRequest{}, nil, ""},
		"DELETE /sites/{site}/lost":         {"Take it back.", nil, nil, ""},
		"GET /layers":                       {"Drawings that lie under the positions; their content is a file.", nil, list{state.Layer{}}, ""},
		"POST /layers":                      {"Add a drawing: a map that was uploaded or read before. GeoJSON (RFC 7946) in WGS 84 stays as it is; all else is turned into that.", wire.LayerRequest{}, state.Layer{}, ""},
		"POST /layers/file":                 {"Read a map and tell what is in it, before it becomes a layer by its hash. datum=gcj02: its places are those of a public map of China; meridian: the central one of metres without the number of a zone, as 120, 120.5 or 120°30′. file: an ID for the file; a request without a body reads the one that was last sent under it.", media("application/octet-stream"), wire.LayerFile{}, "datum meridian file"},
		"DELETE /layers/{id}":               {"Take a drawing away.", nil, nil, ""},
		"GET /gateways":                     {"How the gateways to radios and other foreign systems are, at all nodes of the site.", nil, list{wire.GatewayState{}}, ""},
		"GET /nodes":                        {"How the nodes of the site are, as this one knows it; this one first.", nil, list{wire.NodeState{}}, ""},
		"GET /video/sources":                {"Cameras, screens and drones that the caller may watch.", nil, list{wire.VideoSource{}}, ""},
		"POST /whip":                        {"Send pictures by WHIP (RFC 9725): they are a source until the session ends. The same name by the same unit is the same source. kind: mobile, body, drone, fixed, screen, console; groups: who may watch, besides dispatchers.", media("application/sdp"), media("application/sdp"), "name kind groups"},
		"POST /whep/{id}":                   {"Get a source's pictures by WHEP; layer: 0 is the smallest.", media("application/sdp"), media("application/sdp"), "layer"},
		"DELETE /whip/sessions/{id}":        {"End it.", nil, media("text/plain"), ""},
		"DELETE /whep/sessions/{id}":        {"End it.", nil, media("text/plain"), ""},
		"PATCH /whip/sessions/{id}":         {"Candidates are taken and not needed: the server has a fixed address.", media("application/trickle-ice-sdpfrag"), nil, ""},
		"PATCH /whep/sessions/{id}":         {"The same.", media("application/trickle-ice-sdpfrag"), nil, ""},
		"GET /ws":                           {"The WebSocket: see PROTOCOL.md.", nil, media("application/json"), "gather"},
	}
	maps.Copy(m, latestOperations())
	maps.Copy(m, recordingOperations())
	maps.Copy(m, noticeOperations())
	maps.Copy(m, incidentOperations())
	maps.Copy(m, reportOperations())
	maps.Copy(m, peopleOperations())
	maps.Copy(m, phoneOperations())
	maps.Copy(m, planOperations())
	maps.Copy(m, deliveryOperations())
	for _, d := range deeds() {
		m["POST /calls/{id}/"+d.name] = operation{"Do with a call: " + d.name + ".", callBody{}, wire.CallInfo{}, ""}
	}
	return m
}

func latestOperations() map[string]operation {
	return map[string]operation{
		"GET /situation":               {"What a situation screen shows. The bearer is the secret of its link, which opens nothing else.", nil, wire.Situation{}, ""},
		"GET /situation/links":         {"The links of situation screens, the newest first, and some that have ended.", nil, list{state.SituationLink{}}, ""},
		"POST /situation/links":        {"Make a link for a situation screen. Its secret is told this once.", wire.SituationLinkRequest{}, wire.SituationLinkReply{}, ""},
		"DELETE /situation/links/{id}": {"Revoke a link: its screens go dark.", nil, nil, ""},

		"GET /registrations":                 {"Where telephones are registered, at all nodes, and why others could not in the last day.", nil, list{wire.Registration{}}, ""},
		"GET /me/arrangements/{name}":        {"What the caller has set up on the console under a name, such as its video wall; empty when there is nothing.", nil, state.Arrangement{}, ""},
		"PUT /me/arrangements/{name}":        {"Keep what the caller has set up; an empty text forgets it.", state.Arrangement{}, nil, ""},
		"POST /video/sources/{id}/steer":     {"Point a camera: speeds until the next command, or a preset. One user at a time.", wire.VideoSteer{}, nil, ""},
		"GET /video/sources/{id}/presets":    {"The places that a camera remembers.", nil, list{wire.VideoPreset{}}, ""},
		"GET /video/sources/{id}/recordings": {"What a device itself has recorded.", nil, list{wire.VideoClip{}}, "from to"},
		"POST /video/sources/{id}/replay":    {"Make a source of a device's own recording.", wire.VideoClip{}, wire.VideoReplay{}, ""},
		"POST /video/sources/{id}/download":  {"Bring a device's own recording among those of the site: the first stretch that they lack, which is the answer. It is there while it still comes, and kept on purpose.", wire.VideoClip{}, wire.VideoClip{}, ""},
		"POST /video/sources/{id}/play":      {"Hold, hurry or move the replay of a device's own recording.", wire.VideoPlay{}, nil, ""},
	}
}

func incidentOperations() map[string]operation {
	return map[string]operation{
		"GET /incidents":                            {"Incidents, the newest first; open=1: those that are being dealt with, of which q finds titles and places.", nil, list{state.Incident{}}, "open from to limit cursor q"},
		"POST /incidents":                           {"Open an incident, perhaps from a call, an alert or a message that belongs to it.", wire.IncidentRequest{}, state.Incident{}, ""},
		"GET /incidents/{id}":                       {"An incident with all that belongs to it; limit and cursor give it in pages, what was filed last first.", nil, wire.IncidentInfo{}, "limit cursor"},
		"GET /incidents/items":                      {"What belongs to the incidents that are being dealt with, by its IDs.", nil, list{state.IncidentItem{}}, "limit cursor"},
		"PATCH /incidents/{id}":                     {"Change the fields that are given. state=closed asks for a result; state=open opens it again.", wire.IncidentPatch{}, state.Incident{}, ""},
		"GET /incidents/{id}/items":                 {"What belongs to an incident, by its IDs.", nil, list{state.IncidentItem{}}, ""},
		"POST /incidents/{id}/items":                {"File something under an incident: kind is message, alert, call, order, entry, burst, conference or unit; key its ID, of a unit its number.", wire.IncidentThing{}, nil, ""},
		"DELETE /incidents/{id}/items/{kind}/{key}": {"Take out what was filed by mistake.", nil, nil, ""},
		"PUT /positions/{n}/incident":               {"Name the incident that the own desk works on: messages, orders, calls, patches and conferences that it begins are filed there. Empty: none.", wire.DeskIncident{}, state.Position{}, ""},
		"GET /entries":                              {"Entries of the duty log, the newest first.", nil, list{state.Entry{}}, "from to limit cursor"},
		"POST /entries":                             {"Write a line into the duty log. It cannot be changed; corrects names an earlier one, which is struck through.", wire.EntryRequest{}, state.Entry{}, ""},
	}
}

func peopleOperations() map[string]operation {
	return map[string]operation{
		"GET /contacts":        {"The address book: telephone numbers and duties, of all for dispatchers and administrators, of oneself for others.", nil, list{state.Contact{}}, ""},
		"GET /contacts/export": {"The address book with names and organisations as a CSV file, which the import takes back.", nil, media("text/csv"), ""},
		"PUT /contacts/{n}":    {"Replace the telephone numbers and the duty of a unit.", state.Contact{}, state.Contact{}, ""},
		"GET /presence":        {"Who is there and by what, and since when the others are not: all units, or the members of a group.", nil, list{wire.Presence{}}, "group"},
		"GET /numbers/free":    {"The next free number for a new unit, group or position (kind).", nil, wire.FreeNumber{}, "kind"},
	}
}

func phoneOperations() map[string]operation {
	return map[string]operation{
		"POST /phones":                    {"Enrol a phone with the code of an invitation. The same Idempotency-Key gives the same enrolment.", wire.PhoneRequest{}, wire.PhoneReply{}, ""},
		"POST /phones/session":            {"Log an enrolled phone in. With the phone's present session, that lasts for another term.", wire.PhoneLogin{}, wire.LoginReply{}, ""},
		"GET /phones":                     {"Enrolled phones, the newest first, and some that have ended: the caller's own; those of teams with the right `patch`, all with `admin_users`. limit and cursor give them in pages, q finds names and numbers.", nil, list{state.EnrolledPhone{}}, "limit cursor q"},
		"GET /phones/telephone":           {"Which telephone rings when something is urgent and the page of the phone that asks is silent.", nil, wire.PhoneTelephone{}, ""},
		"PUT /phones/telephone":           {"Enter the mobile number that rings. Only members of a team do this themselves.", wire.PhoneTelephoneRequest{}, wire.PhoneTelephone{}, ""},
		"GET /phones/push":                {"What a phone's browser needs to subscribe to push messages; empty if the site sends none.", nil, wire.PushKey{}, ""},
		"PUT /phones/push":                {"Say where the phone that asks gets push messages. The body is the browser's PushSubscription.", wire.PushSubscription{}, nil, ""},
		"DELETE /phones/{id}":             {"Revoke a phone. Its sessions end at once.", nil, nil, ""},
		"GET /phones/invitations":         {"Invitations, the newest first, and some that have ended. Those that can be used have their code.", nil, list{wire.PhoneInvitation{}}, ""},
		"POST /phones/invitations":        {"Invite the phones of a user (needs `admin_users`) or of a team (needs `patch`).", wire.PhoneInvitationRequest{}, wire.PhoneInvitation{}, ""},
		"DELETE /phones/invitations/{id}": {"Revoke an invitation. Phones that have enrolled stay.", nil, nil, ""},
	}
}

func recordingOperations() map[string]operation {
	return map[string]operation{
		"GET /video/sources/{id}/record":       {"Whether a source is recorded at its node.", nil, wire.RecordState{}, ""},
		"POST /video/sources/{id}/record":      {"Record a source from now on, also after a restart. Nothing changes if it is always recorded.", nil, nil, ""},
		"DELETE /video/sources/{id}/record":    {"Record it no longer.", nil, nil, ""},
		"GET /video/sources/{id}/hls/{file}":   {"A source as low-latency HLS: index.m3u8, and what it names.", nil, media("application/vnd.apple.mpegurl"), ""},
		"POST /video/sources/{id}/ticket":      {"A path at which a simple player may watch this source without logging in, as long as the caller may.", nil, wire.VideoTicket{}, ""},
		"DELETE /video/sources/{id}/ticket":    {"End the tickets of a source that this node has given: the caller's own; everybody's with the right `talk_anywhere` or `admin_users`.", nil, nil, ""},
		"GET /hls/{ticket}/{file}":             {"The same as HLS, by a ticket.", nil, media("application/vnd.apple.mpegurl"), ""},
		"POST /video/sources/{id}/fetch":       {"Ask for a still or a clip, which comes as a message to a group as soon as the links allow.", wire.PictureAsk{}, state.PictureRequest{}, ""},
		"GET /video/requests":                  {"Who has asked for stills and clips, how far that is, and why there are none: of all for who sees all, else the own ones.", nil, list{state.PictureRequest{}}, ""},
		"GET /video/recordings":                {"What the nodes of the site have recorded of pictures, the newest first: stretches that can be played as one file.", nil, wire.VideoRecordings{}, "source from to limit cursor"},
		"GET /video/recordings/{source}/file":  {"A stretch as MP4, from a key frame on; Range works. Its time is that of bursts: second 10 of the file is 10 s after from.", nil, media("video/mp4"), "from to node"},
		"GET /video/recordings/{source}/turns": {"What was said beside a stretch of a recording, in the groups of its source or in those that are named: each turn with its place in the file of the same from and to.", nil, wire.VideoTurns{}, "from to node groups"},
		"POST /video/recordings/{source}/keep": {"Keep what was recorded in a time, so that retention passes it over, or let it go.", wire.KeepRecording{}, nil, "node"},
	}
}

// schemas collects the schemas of the types in the description.
type schemas map[string]any

func (s schemas) of(t reflect.Type) map[string]any {
	switch {
	case t.Kind() == reflect.Pointer:
		return s.of(t.Elem())
	case t == reflect.TypeFor[time.Time]():
		return map[string]any{"type": "string", "format": "date-time"}
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return map[string]any{"type": "string"}
	case t == reflect.TypeFor[[]byte]():
		return map[string]any{"type": "string", "contentEncoding": "base64"}
	}
	switch t.Kind() {
	case reflect.Slice, reflect.Array:
		return map[string]any{"type": "array", "items": s.of(t.Elem())}
	case reflect.Map:
		return map[string]any{"type": "object", "additionalProperties": s.of(t.Elem())}
	case reflect.Bool:
		return map[string]any{"type": "boolean"}
	case reflect.String:
		return map[string]any{"type": "string"}
	case reflect.Float64, reflect.Float32:
		return map[string]any{"type": "number"}
	case reflect.Interface:
		return map[string]any{}
	case reflect.Struct:
		name := strings.ToUpper(t.Name()[:1]) + t.Name()[1:]
		if t.PkgPath() == reflect.TypeFor[warning.Text]().PkgPath() {
			name = "Warning" + name // its words are common ones, such as Text and Part
		}
		if t.PkgPath() == reflect.TypeFor[state.Site]().PkgPath() || t.Name() == strings.ToUpper(t.Name()[:1])+t.Name()[1:] {
			return s.named(name, t)
		}
		return s.object(t)
	}
	return map[string]any{"type": "integer"}
}

func (s schemas) named(name string, t reflect.Type) map[string]any {
	if _, known := s[name]; !known {
		s[name] = nil
		s[name] = s.object(t)
	}
	return map[string]any{"$ref": "#/components/schemas/" + name}
}

// object describes a struct. No member is required, since the same schema serves answers and requests, which
// may leave out most members.
func (s schemas) object(t reflect.Type) map[string]any {
	props := map[string]any{}
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || !f.IsExported() {
			continue
		}
		if name == "" && f.Anonymous {
			maps.Copy(props, s.object(f.Type)["properties"].(map[string]any))
			continue
		}
		if name == "" {
			panic(fmt.Sprintf("%s.%s has no JSON name", t, f.Name))
		}
		props[name] = s.of(f.Type)
	}
	return map[string]any{"type": "object", "additionalProperties": false, "properties": props}
}

// document makes the description of a table of routes.
func document(t *testing.T, routes []route) []byte {
	t.Helper()
	ops, types, paths := operations(), schemas{}, map[string]any{}
	types["Error"] = map[string]any{"type": "object", "properties": map[string]any{"error": map[string]any{"type": "object", "properties": map[string]any{
		"fault":  map[string]any{"type": "string", "enum": []string{"broken", "bad_request", "not_allowed", "not_found", "conflict", "busy", "cut_off", "full"}},
		"reason": map[string]any{"type": "string"}, "detail": map[string]any{"type": "string"}}}}}
	for _, r := range routes {
		key := r.method + " " + strings.TrimPrefix(r.path, "/api/v1")
		op, ok := ops[key]
		if !ok {
			t.Errorf("%s is served but not described", key)
			continue
		}
		delete(ops, key)
		item, _ := paths[r.path].(map[string]any)
		if item == nil {
			item = map[string]any{}
			paths[r.path] = item
		}
		item[strings.ToLower(r.method)] = describe(types, r, op)
	}
	for key := range ops {
		t.Errorf("%s is described but not served", key)
	}
	var out bytes.Buffer
	out.WriteString("# Written by `go test ./clients/api -run OpenAPI -update` from the routes and types; a test compares them.\n")
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	err := e.Encode(map[string]any{"openapi": "3.1.0",
		"info":  map[string]any{"title": "Guantong 贯通", "version": "1", "description": "The client protocol: see clients/wire/PROTOCOL.md for the WebSocket and the meaning.", "license": map[string]any{"name": "Apache-2.0", "identifier": "Apache-2.0"}},
		"paths": paths, "components": map[string]any{"schemas": map[string]any(types), "securitySchemes": map[string]any{
			"bearer": map[string]any{"type": "http", "scheme": "bearer"}, "cookie": map[string]any{"type": "apiKey", "in": "cookie", "name": cookieName}}}})
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func describe(types schemas, r route, op operation) map[string]any {
	d := map[string]any{"summary": op.summary}
	switch r.guard {
	case anybody:
		d["security"] = []any{}
	case linked:
		d["security"] = []any{map[string]any{"bearer": []any{}}}
	default:
		d["security"] = []any{map[string]any{"bearer": []any{}}, map[string]any{"cookie": []any{}}}
	}
	if r.right != "" {
		d["description"] = "Needs the right `" + string(r.right) + "`."
	}
	var params []any
	for _, part := range strings.Split(r.path, "/") {
		if strings.HasPrefix(part, "{") {
			params = append(params, map[string]any{"name": strings.Trim(part, "{}"), "in": "path", "required": true, "schema": map[string]any{"type": "string"}})
		}
	}
	for _, q := range strings.Fields(op.query) {
		params = append(params, map[string]any{"name": q, "in": "query", "schema": map[string]any{"type": "string"}})
	}
	if changes(r.method) && (r.guard != anybody || r.path == "/api/v1/phones") {
		params = append(params, map[string]any{"name": "Idempotency-Key", "in": "header", "schema": map[string]any{"type": "string", "pattern": "^[0-9a-f]{32}$"}})
	}
	if params != nil {
		d["parameters"] = params
	}
	if op.body != nil {
		d["requestBody"] = map[string]any{"content": content(types, op.body)}
	}
	good := map[string]any{"description": "done"}
	code := "204"
	if op.reply != nil {
		good, code = map[string]any{"description": "the answer", "content": content(types, op.reply)}, "200"
	}
	if op.reply == media("application/sdp") {
		code = "201"
	}
	if strings.HasSuffix(r.path, "/ws") {
		good, code = map[string]any{"description": "switching to the WebSocket"}, "101"
	}
	bad := map[string]any{"description": "a refusal", "content": map[string]any{"application/json": map[string]any{"schema": map[string]any{"$ref": "#/components/schemas/Error"}}}}
	answers := map[string]any{code: good, "default": bad}
	if slices.Contains(holds, r.method+" "+r.path) {
		answers["202"] = map[string]any{"description": "accepted at this node, which has no quorum: on its disk, and replicated by itself later", "content": content(types, wire.Held{})}
	}
	d["responses"] = answers
	return d
}

// holds lists the requests that may be held without a quorum.
var holds = []string{"POST /api/v1/messages", "POST /api/v1/messages/{id}/receipts", "POST /api/v1/alerts", "POST /api/v1/entries",
	"POST /api/v1/field-reports", "POST /api/v1/field-reports/{id}/photos"}

func content(types schemas, v any) map[string]any {
	switch x := v.(type) {
	case media:
		return map[string]any{string(x): map[string]any{}}
	case list:
		return map[string]any{"application/json": map[string]any{"schema": map[string]any{"type": "object", "properties": map[string]any{
			"items": map[string]any{"type": "array", "items": types.of(reflect.TypeOf(x.of))}, "next": map[string]any{"type": "string"}}}}}
	}
	return map[string]any{"application/json": map[string]any{"schema": types.of(reflect.TypeOf(v))}}
}

func TestOpenAPIDescribesWhatIsServedAndNothingElse(t *testing.T) {
	hasher, err := identity.NewHasher(identity.Params{Memory: 64, Time: 1, Threads: 1}, zeros{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := New(Config{}, Deps{Rand: zeros{}, Now: time.Now, Hasher: hasher, Metrics: prometheus.NewRegistry(), Sessions: identity.NewSessions(identity.SessionConfig{Now: time.Now, Rand: zeros{}})})
	if err != nil {
		t.Fatal(err)
	}
	want := document(t, s.routes)
	if *update {
		if err := os.WriteFile("openapi.yaml", want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Error("openapi.yaml is not what is served; look at what changed, then: go test ./clients/api -run OpenAPI -update")
	}
	if !slices.Equal(openAPI, got) && !*update {
		t.Error("the binary carries another openapi.yaml")
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }
