package server

import "github.com/guantong-net/guantong/fusion/state"

// join gives each part the others that it uses. Where it needs only one thing of a later part, it gets a function.
// A part must not look into a later one before the server runs: see the order in newServer.
func (s *server) join() {
	c := &s.core
	s.clock = nodeClock{core: c}
	s.power = powerSupply{core: c}
	s.nodes = siteNodes{core: c, clock: &s.clock}
	s.storage = storage{core: c, nodes: &s.nodes}
	s.people = people{core: c}
	s.help = helpCalls{core: c, sound: func(a state.Alert) { s.console.api.Sound(a) }}
	s.speech = siteSpeech{core: c, nodes: &s.nodes, storage: &s.storage, people: &s.people,
		wantsCodec2: s.equipment.wantsCodec2, noteFloor: s.orders.noteFloor,
		callToConference: s.telephony.callToConference, conferenceSites: s.links.conferenceSites}
	s.pictures = sitePictures{core: c, nodes: &s.nodes, storage: &s.storage, people: &s.people,
		speech: &s.speech, watching: s.links.watching, replan: s.links.replan}
	s.telephony = telephony{core: c, nodes: &s.nodes, people: &s.people, help: &s.help, speech: &s.speech,
		equipment: &s.equipment, pictures: &s.pictures, bridge: s.links.bridge, storeFile: s.pictures.storeClip}
	s.links = siteLinks{core: c, clock: &s.clock, nodes: &s.nodes, storage: &s.storage, people: &s.people,
		help: &s.help, speech: &s.speech, pictures: &s.pictures, telephony: &s.telephony, equipment: &s.equipment}
	s.enrolment = siteEnrolment{core: c, nodes: &s.nodes, links: &s.links}
	s.equipment = equipment{core: c, clock: &s.clock, nodes: &s.nodes, people: &s.people, help: &s.help,
		speech: &s.speech, pictures: &s.pictures, telephony: &s.telephony, links: &s.links, warnings: &s.warnings,
		console: &s.console}
	s.warnings = warningDesk{core: c, clock: &s.clock, nodes: &s.nodes, storage: &s.storage, people: &s.people,
		help: &s.help, speech: &s.speech, telephony: &s.telephony, equipment: &s.equipment,
		askClocksAbove: s.links.askClocksAbove, pushTo: s.orders.pushTo, problemsSentAt: s.health.problemsSentAt}
	s.orders = orderDesk{core: c, nodes: &s.nodes, storage: &s.storage, people: &s.people, speech: &s.speech,
		telephony: &s.telephony, equipment: &s.equipment, warnings: &s.warnings}
	s.duty = dutyJobs{core: c, storage: &s.storage, people: &s.people, telephony: &s.telephony, links: &s.links,
		warnings: &s.warnings, console: &s.console}
	s.partners = partnerSites{core: c, nodes: &s.nodes, people: &s.people, help: &s.help, speech: &s.speech}
	s.apps = apps{core: c, people: &s.people, help: &s.help, speech: &s.speech, equipment: &s.equipment,
		warnings: &s.warnings, console: &s.console}
	s.console = console{core: c, nodes: &s.nodes, people: &s.people,
		partnerCertificate: s.partners.certificate}
	s.backups = backups{core: c, nodes: &s.nodes, storage: &s.storage}
	s.upgrade = upgrade{core: c, nodes: &s.nodes, backups: &s.backups}
}
