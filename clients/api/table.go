package api

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/drawing"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// table lists every route of the API. A test compares it with openapi.yaml.
func (s *Server) table() []route {
	v1 := "/api/v1"
	routes := append(slices.Concat(s.plain(), s.recorded(), s.betweenSites(), s.cameras(), s.conferences(),
		s.recordings(), s.fetching(), s.players(), s.notices(), s.videos(), s.people(), s.importing(),
		s.situationRoutes(), s.incidents(), s.reports(), s.phones(), s.plans(), s.exercises(), s.deliveries(),
		s.positions()), []route{
		{method: "POST", path: v1 + "/login", limit: 4 << 10, serve: s.login},
		{method: "POST", path: v1 + "/logout", guard: loggedIn, limit: 1 << 10, serve: s.logout},
		{method: "GET", path: v1 + "/me", guard: loggedIn, serve: answer(s.whoAmI)},
		{method: "POST", path: v1 + "/me/token", guard: loggedIn, limit: 1 << 10, serve: s.ownToken},
		{method: "POST", path: v1 + "/me/renew", guard: loggedIn, limit: 4 << 10, serve: s.renew},
		{method: "POST", path: v1 + "/me/password", guard: loggedIn, limit: 4 << 10, serve: withBody(s.changePassword)},
		{method: "POST", path: v1 + "/me/totp", guard: settled, limit: 4 << 10, serve: withBody(s.beginTOTP)},
		{method: "POST", path: v1 + "/me/totp/confirm", guard: settled, limit: 1 << 10, serve: withBody(s.confirmTOTP)},
		{method: "DELETE", path: v1 + "/me/totp", guard: settled, limit: 4 << 10, serve: withBody(s.endTOTP)},
		{method: "GET", path: v1 + "/me/arrangements/{name}", guard: settled, serve: answer(s.getArrangement)},
		{method: "PUT", path: v1 + "/me/arrangements/{name}", guard: settled, limit: 2 * state.MaxArrangementSize, serve: withBody(s.putArrangement)},

		{method: "GET", path: v1 + "/site", guard: settled, serve: answer(s.siteInfo)},
		{method: "PUT", path: v1 + "/site/exercise", guard: settled, right: identity.Exercise, serve: withBody(s.setExercise)},

		{method: "GET", path: v1 + "/groups", guard: settled, serve: listOf(s, (*state.View).Groups, (*sight).defined, groupRow)},
		{method: "PUT", path: v1 + "/groups/{n}", guard: settled, right: identity.AdminObjects, serve: answer(s.putGroup)},
		{method: "DELETE", path: v1 + "/groups/{n}", guard: settled, right: identity.AdminObjects, serve: s.deleteNumbered(command.GroupDelete)},
		{method: "GET", path: v1 + "/groups/{n}/members", guard: settled, serve: withNumber(s.listMembers)},
		{method: "PUT", path: v1 + "/groups/{n}/members/{unit}", guard: settled, right: identity.AdminObjects, serve: answer(s.putMember)},
		{method: "DELETE", path: v1 + "/groups/{n}/members/{unit}", guard: settled, right: identity.AdminObjects, serve: answer(s.deleteMember)},
		{method: "POST", path: v1 + "/groups/temporary", guard: settled, right: identity.Patch, serve: answer(s.addTemporary)},
		{method: "GET", path: v1 + "/units", guard: settled, serve: s.listUnits},
		{method: "PUT", path: v1 + "/units/{n}", guard: settled, right: identity.AdminObjects, serve: answer(s.putUnit)},
		{method: "DELETE", path: v1 + "/units/{n}", guard: settled, right: identity.AdminObjects, serve: s.deleteNumbered(command.UnitDelete)},
		{method: "GET", path: v1 + "/people", guard: settled, serve: listOf(s, people, nil, personRow)},
		{method: "GET", path: v1 + "/users", guard: settled, right: identity.AdminUsers, serve: listOf(s, (*state.View).Users, nil, userRow)},
		{method: "PUT", path: v1 + "/users/{name}", guard: settled, right: identity.AdminUsers, serve: withBody(s.putUser)},
		{method: "DELETE", path: v1 + "/users/{name}", guard: settled, right: identity.AdminUsers, serve: answer(s.deleteUser)},
		{method: "GET", path: v1 + "/extensions", guard: settled, right: identity.AdminObjects, serve: listOf(s, (*state.View).Extensions, nil, extensionRow)},
		{method: "PUT", path: v1 + "/extensions/{n}", guard: settled, right: identity.AdminObjects, serve: withNumberBody(s.putExtension)},
		{method: "DELETE", path: v1 + "/extensions/{n}", guard: settled, right: identity.AdminObjects, serve: s.deleteNumbered(command.ExtensionDelete)},
		{method: "POST", path: v1 + "/import", guard: settled, limit: maxImport, timeout: importTimeout, serve: answer(s.importNow)},

		{method: "GET", path: v1 + "/patches", guard: settled, serve: listOf(s, (*state.View).Patches, (*sight).patch, nil)},
		{method: "POST", path: v1 + "/patches", guard: settled, right: identity.Patch, serve: withBody(s.addPatch)},
		{method: "DELETE", path: v1 + "/patches/{id}", guard: settled, right: identity.Patch, serve: s.byID(command.PatchPart)},

		{method: "GET", path: v1 + "/messages", guard: settled, serve: answer(s.listMessages)},
		{method: "POST", path: v1 + "/messages", guard: settled, limit: messageBody, serve: answer(s.postMessage)},
		{method: "GET", path: v1 + "/messages/{id}/receipts", guard: settled, serve: withID(s.listReceipts)},
		{method: "POST", path: v1 + "/messages/{id}/receipts", guard: settled, limit: 1 << 10, serve: withIDBody(s.addReceipt)},
		{method: "POST", path: v1 + "/messages/{id}/keep", guard: settled, right: identity.Export, limit: 1 << 10, serve: withIDBody(s.keepObject)},
		{method: "POST", path: v1 + "/uploads", guard: settled, limit: 4 << 10, serve: withKey(s, s.beginUpload)},
		{method: "GET", path: v1 + "/uploads/{id}", guard: settled, serve: withID(s.uploadState)},
		{method: "PATCH", path: v1 + "/uploads/{id}", guard: settled, limit: maxChunk, timeout: uploadTimeout, serve: withID(s.appendUpload)},
		{method: "GET", path: v1 + "/files/{hash}", guard: settled, timeout: downloadTimeout, serve: s.getFile},
		{method: "GET", path: v1 + "/alerts", guard: settled, serve: s.listAlerts},
		{method: "POST", path: v1 + "/alerts", guard: loggedIn, limit: 32 << 10, serve: withBody(s.raiseAlert)},
		{method: "POST", path: v1 + "/alerts/{id}/ack", guard: settled, right: identity.TalkAnywhere, limit: 1 << 10, serve: s.changeAlert(command.AlertAck)},
		{method: "POST", path: v1 + "/alerts/{id}/clear", guard: settled, limit: entryBody, serve: s.clearAlert},

		{method: "GET", path: v1 + "/calls", guard: settled, serve: answer(s.listCalls)},
		{method: "GET", path: v1 + "/calls/log", guard: settled, serve: answer(s.listCallLog)},
		{method: "POST", path: v1 + "/calls", guard: settled, limit: 1 << 10, serve: withBody(s.placeCall)},
		{method: "GET", path: v1 + "/events", guard: settled, serve: answer(s.listEvents)},
		{method: "GET", path: v1 + "/audit", guard: settled, right: identity.ReadAudit, serve: answer(s.listAudit)},
		{method: "GET", path: v1 + "/status", guard: settled, right: identity.SeeStatus, serve: answer(s.getStatus)},
		{method: "GET", path: v1 + "/nodes", guard: settled, right: identity.SeeStatus, serve: answer(s.listNodes)},
		{method: "GET", path: v1 + "/registrations", guard: settled, right: identity.AdminObjects, serve: answer(s.listRegistrations)},
		{method: "GET", path: v1 + "/gateways", guard: settled, right: identity.SeeStatus, serve: answer(s.listGateways)},
		{method: "GET", path: v1 + "/ws", guard: settled, timeout: -1, serve: s.socket},
	}...)
	for _, d := range deeds() {
		routes = append(routes, route{method: "POST", path: v1 + "/calls/{id}/" + d.name, guard: settled, limit: 1 << 10, serve: s.actOnCall(d)})
	}
	return routes
}

// positions are the routes of the dispatchers' positions and their shifts.
func (s *Server) positions() []route {
	v1 := "/api/v1"
	return []route{
		{method: "GET", path: v1 + "/positions", guard: settled, serve: listOf(s, (*state.View).Positions, nil, nil)},
		{method: "PUT", path: v1 + "/positions/{n}", guard: settled, right: identity.AdminObjects, serve: answer(s.putPosition)},
		{method: "DELETE", path: v1 + "/positions/{n}", guard: settled, right: identity.AdminObjects, serve: s.deleteNumbered(command.PositionDelete)},
		{method: "GET", path: v1 + "/positions/{n}/groups", guard: settled, serve: answer(s.getPositionGroups)},
		{method: "PUT", path: v1 + "/positions/{n}/groups", guard: settled, serve: answer(s.putPositionGroups)},
		{method: "POST", path: v1 + "/positions/{n}/take", guard: settled, right: identity.AdmitCall, serve: s.sit(true)},
		{method: "POST", path: v1 + "/positions/{n}/leave", guard: settled, right: identity.AdmitCall, serve: s.sit(false)},
		{method: "GET", path: v1 + "/positions/{n}/handovers", guard: settled, right: identity.ReplayAll, serve: withNumber(s.listHandovers)},
		{method: "GET", path: v1 + "/positions/{n}/log", guard: settled, right: identity.ReplayAll, serve: withNumber(s.shiftLog)},
	}
}

// betweenSites are the routes for what concerns other sites.
func (s *Server) betweenSites() []route {
	v1 := "/api/v1"
	return []route{
		{method: "GET", path: v1 + "/groups/edits", guard: settled, right: identity.SeeStatus, serve: answer(s.listEdits)},
		{method: "POST", path: v1 + "/groups/{n}/requests/{site}", guard: settled, serve: answer(s.answerEdit)},
		{method: "DELETE", path: v1 + "/groups/{n}/overlay", guard: settled, serve: answer(s.endEdit)},
		{method: "PUT", path: v1 + "/units/{n}/fix", guard: settled, limit: 1 << 10, serve: answer(s.putFix)},
		{method: "GET", path: v1 + "/fixes", guard: settled, serve: answer(s.listFixes)},
		{method: "GET", path: v1 + "/messages/{id}/carriage", guard: settled, serve: withID(s.listCarriage)},
		{method: "GET", path: v1 + "/sites", guard: settled, right: identity.SeeStatus, serve: answer(s.listSites)},
		{method: "GET", path: v1 + "/sites/{site}/name", guard: settled, serve: answer(s.siteName)},
		{method: "POST", path: v1 + "/sites/{site}/lost", guard: settled, right: identity.TalkAnywhere, limit: 64 << 10, serve: answer(s.loseSite)},
		{method: "DELETE", path: v1 + "/sites/{site}/lost", guard: settled, right: identity.TalkAnywhere, serve: answer(s.findSite)},
	}
}

// pictures are the routes of cameras and their viewers.
func (s *Server) videos() []route {
	v1 := "/api/v1"
	routes := []route{
		{method: "GET", path: v1 + "/video/sources", guard: settled, serve: answer(s.listSources)},
		{method: "POST", path: v1 + "/whip", guard: settled, limit: offerLimit, serve: s.whip},
		{method: "POST", path: v1 + "/whep/{id}", guard: settled, limit: offerLimit, serve: s.whep},
	}
	for _, kind := range []string{"/whip", "/whep"} {
		path := v1 + kind + "/sessions/{id}"
		routes = append(routes, route{method: "DELETE", path: path, guard: settled, serve: s.endOutsider}, route{method: "PATCH", path: path, guard: settled, limit: 16 << 10, serve: s.trickle})
	}
	return routes
}

// plain are the routes outside the API's own path, for supervisors and monitoring.
func (s *Server) plain() []route {
	return []route{
		{method: "GET", path: "/healthz", serve: s.healthz},
		{method: "GET", path: "/readyz", serve: s.readyz},
		{method: "GET", path: "/metrics", serve: s.metrics},
		{method: "GET", path: "/openapi.yaml", serve: s.describe},
	}
}

// recorded are the routes of recordings, roll-calls, orders, maps and exports.
func (s *Server) recorded() []route {
	v1 := "/api/v1"
	return []route{
		{method: "GET", path: v1 + "/roll-calls", guard: settled, serve: answer(s.listRollCalls)},
		{method: "POST", path: v1 + "/orders", guard: settled, right: identity.TalkAnywhere, limit: 4 << 10, serve: withKey(s, s.giveOrder)},
		{method: "POST", path: v1 + "/orders/{id}/reached", guard: settled, limit: 1 << 10, serve: withIDBody(s.confirmOrder)},
		{method: "POST", path: v1 + "/roll-calls", guard: settled, right: identity.AdmitCall, limit: 16 << 10, serve: withKey(s, s.startRollCall)},
		{method: "POST", path: v1 + "/roll-calls/{id}/stop", guard: settled, right: identity.AdmitCall, limit: 1 << 10, serve: withID(s.stopRollCall)},
		{method: "GET", path: v1 + "/layers", guard: settled, serve: listOf(s, (*state.View).Layers, nil, nil)},
		{method: "POST", path: v1 + "/layers", guard: settled, right: identity.AdminObjects, limit: 4 << 10, timeout: importTimeout, serve: withBody(s.addLayer)},
		{method: "POST", path: v1 + "/layers/file", guard: settled, right: identity.AdminObjects, limit: drawing.MaxFile, timeout: uploadTimeout, serve: answer(s.readMap)},
		{method: "DELETE", path: v1 + "/layers/{id}", guard: settled, right: identity.AdminObjects, serve: s.byID(command.LayerDrop)},
		{method: "GET", path: v1 + "/contents", guard: settled, serve: answer(s.listContents)},
		{method: "GET", path: v1 + "/bursts", guard: settled, serve: answer(s.listBursts)},
		{method: "GET", path: v1 + "/bursts/{id}", guard: settled, serve: withID(s.getBurst)},
		{method: "GET", path: v1 + "/bursts/{id}/carriage", guard: settled, serve: withID(s.burstCarriage)},
		{method: "GET", path: v1 + "/bursts/{id}/audio", guard: settled, timeout: downloadTimeout, serve: s.burstAudio},
		{method: "POST", path: v1 + "/bursts/{id}/keep", guard: settled, right: identity.Export, limit: 1 << 10, serve: withIDBody(s.keepObject)},
		{method: "GET", path: v1 + "/export", guard: settled, right: identity.Export, timeout: exportTimeout, serve: s.export},
	}
}
