package main

import (
	"github.com/guantong-net/guantong/testbed/drill/adapters"
	"github.com/guantong-net/guantong/testbed/drill/agree"
	"github.com/guantong-net/guantong/testbed/drill/baddays"
	"github.com/guantong-net/guantong/testbed/drill/desk"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/inbox"
	"github.com/guantong-net/guantong/testbed/drill/lastserver"
	"github.com/guantong-net/guantong/testbed/drill/onesite"
	"github.com/guantong-net/guantong/testbed/drill/partners"
	"github.com/guantong-net/guantong/testbed/drill/province"
	"github.com/guantong-net/guantong/testbed/drill/radios"
	"github.com/guantong-net/guantong/testbed/drill/replies"
	"github.com/guantong-net/guantong/testbed/drill/review"
	"github.com/guantong-net/guantong/testbed/drill/rollout"
	"github.com/guantong-net/guantong/testbed/drill/scene"
	"github.com/guantong-net/guantong/testbed/drill/servers"
	"github.com/guantong-net/guantong/testbed/drill/sipradios"
	"github.com/guantong-net/guantong/testbed/drill/sipvideo"
	"github.com/guantong-net/guantong/testbed/drill/sites"
	"github.com/guantong-net/guantong/testbed/drill/tour"
)

// scenarios lists all drills and benchmarks, in the order in which "list" prints them.
var scenarios = []harness.Scenario{
	{Kind: "run", Name: "one-site", Prepare: onesite.RunOneSite,
		What: "consoles in Chromium and Firefox and two telephones, in a group and in a patch: everybody hears " +
			"everybody, and nobody else does"},
	{Kind: "run", Name: "firefox", Prepare: onesite.RunFirefox,
		What: "the Firefox that -browser names: it logs in, enrols as a phone, talks, hears and shows a picture"},
	{Kind: "run", Name: "power-cut", Needs: harness.OwnMounts, Prepare: onesite.RunPowerCut,
		What: "kill -9 and power cuts under a load of messages, uploads and bursts: nothing acknowledged is " +
			"lost"},
	{Kind: "bench", Name: "voice", Prepare: onesite.BenchVoice,
		What: "one talker to many listeners: CPU and memory of the server, by -legs browser, phone or mumble"},
	{Kind: "bench", Name: "crowd", Prepare: onesite.BenchCrowd,
		What: "thousands of phones at one node enrol, wait, listen, talk, confirm a warning and return after a " +
			"restart: CPU and memory of the server, and how they grow"},
	{Kind: "bench", Name: "video", Prepare: onesite.BenchVideo,
		What: "some cameras to many consoles that watch them all: CPU and memory of the server, pictures lost"},
	{Kind: "run", Name: "dead-server", Needs: harness.OwnNetwork, Prepare: servers.RunDeadServer,
		What: "nodes die, freeze, and lose a link and a disk while people talk and write: what the people " +
			"notice"},
	{Kind: "bench", Name: "start", Needs: harness.OwnMounts, Prepare: onesite.BenchStart,
		What: "idle memory and start-up time of an empty node, and of one with many messages"},
	{Kind: "bench", Name: "bundle", Prepare: sites.BenchBundle,
		What: "bundles of 100 octets: overhead, CPU time and allocations; bundles a second by TCPCLv4, " +
			"acknowledged from memory and from disk"},
	{Kind: "bench", Name: "geo", Needs: harness.OwnNetwork, Prepare: sites.BenchGeo,
		What: "throughput of our vsat bearer, QUIC and TCP over a lossy satellite link of 10 Mbit/s and 600 ms, " +
			"with speech beside it"},
	{Kind: "run", Name: "waves", Prepare: servers.RunWaves,
		What: "1000 telephones lose their cells in waves, 40 shelters are warned, and a node's battery runs " +
			"out: all come back, and each shelter is accounted for"},
	{Kind: "run", Name: "chaos", Needs: harness.OwnNetwork, Prepare: servers.RunChaos,
		What: "random faults on a site of three nodes, whose clients' histories must be linearizable"},
	{Kind: "run", Name: "rolling", Needs: harness.OwnNetwork, Prepare: servers.RunRolling,
		What: "three nodes restarted one by one under load, all three without power at once, then recovered " +
			"from a lost quorum: nothing is lost"},
	{Kind: "run", Name: "snapshot-cut", Needs: harness.OwnNetwork, Prepare: servers.RunSnapshotCut,
		What: "a node is killed and loses power while a snapshot brings it up to date: it starts unattended, " +
			"nothing is lost, nobody is logged out"},
	{Kind: "run", Name: "rot", Prepare: servers.RunRot,
		What: "200 damages to every kind of stored file, at a lone server and at one of three: no answer or backup " +
			"is wrong, and each damage heals, or is noticed if the file has no second copy"},
	{Kind: "run", Name: "last-server", Needs: harness.OwnNetwork, Prepare: lastserver.Prepare,
		What: "a county loses two of three nodes, or is only parted: the last one takes SOS calls, gives orders, " +
			"warns 500 people and is restarted, and afterwards every record has all of it once"},
	{Kind: "run", Name: "kill-transfer", Prepare: sites.RunKillTransfer,
		What: "two sites on a thin link are killed again and again during transfers: everything arrives exactly " +
			"once"},
	{Kind: "run", Name: "field", Needs: harness.OwnMounts, Prepare: radios.RunField,
		What: "a field terminal that is killed at random moments, also while it is written to: nothing is lost, " +
			"nothing comes twice, and it stays small"},
	{Kind: "run", Name: "village", Prepare: radios.RunVillage,
		What: "one day of a village that is cut off: a first report by Beidou in real time, 2 kB behind it in " +
			"scaled time, a call from a satellite phone; then a satellite vehicle, and the fibre with its " +
			"photos"},
	{Kind: "run", Name: "shortwave", Prepare: radios.RunShortwave,
		What: "two servers linked only by two sound modems: flash messages, and speech at a low rate"},
	{Kind: "run", Name: "vehicle", Prepare: harness.Plain(radios.RunVehicle),
		What: "only the end of the village drill: a satellite vehicle arrives, the fibre returns, and photos " +
			"are sent while people talk"},
	{Kind: "run", Name: "field-talk", Needs: harness.OwnMounts, Prepare: harness.Plain(radios.RunFieldTalk),
		What: "two field terminals talk through their site; one keeps talking while the site is down, and sends " +
			"a photo"},
	{Kind: "run", Name: "link-returns", Needs: harness.OwnMounts, Prepare: sites.BuiltinScenario("link-returns"),
		What: "two sites lose their link for a while: each goes on alone, and urgent traffic goes first " +
			"afterwards"},
	{Kind: "run", Name: "two-sites", Prepare: sites.RunTwoSites,
		What: "two sites share a group over a wire and over a satellite: each hears the other, one talker wins, " +
			"the link is cut and returns"},
	{Kind: "run", Name: "towns-dark", Needs: harness.OwnMounts, Prepare: sites.ProfiledScenario("towns-dark"),
		What: "two townships with wrong clocks are cut off for six simulated hours: they go on, and catch up " +
			"within 30 s of the link's return"},
	{Kind: "run", Name: "county-alone", Needs: harness.OwnMounts, Prepare: sites.ProfiledScenario("county-alone"),
		What: "a county loses its backbone for 26 simulated hours and 50 000 entries: it goes on, and catches " +
			"up within 60 s"},
	{Kind: "run", Name: "drone-hours", Needs: harness.OwnMounts, Prepare: sites.ProfiledScenario("drone-hours"),
		What: "a township has no network for 29 simulated hours, then one from a drone that comes and goes: " +
			"everything stored arrives exactly once"},
	{Kind: "run", Name: "scenario", Needs: harness.OwnMounts, Prepare: sites.RunScenarioFile,
		What: "your own scenario (-file)"},
	{Kind: "run", Name: "video-ladder", Prepare: sites.RunVideoLadder,
		What: "a camera watched at its own site and at the next one, while rain weakens the satellite link for " +
			"a time: pictures give way, and speech is unaffected"},
	{Kind: "run", Name: "cameras", Prepare: harness.Plain(onesite.RunCameras),
		What: "cameras of every kind are watched, steered and heard; some of them misbehave"},
	{Kind: "run", Name: "six-radios", Prepare: harness.Plain(radios.RunSixRadios),
		What: "two DMR systems, an MMDVM modem, an analogue radio, a telephone and consoles, patched: who hears " +
			"whom, one talker, emergencies, no loop; an order to evacuate, and who has confirmed it"},
	{Kind: "run", Name: "radio-gateways", Prepare: sipradios.Prepare,
		What: "baresip is a SIP radio gateway in each way of keying: every burst is heard whole in both directions, " +
			"and the line returns after restarts and the death of a node"},
	{Kind: "run", Name: "rollout", Needs: harness.OwnNetwork, Prepare: harness.Plain(rollout.Run),
		What: "a county sets up three servers, five townships, a Beidou link and a radio gateway on pages, with one " +
			"command for each box: an SOS comes up from each township, and a warning goes down"},
	{Kind: "run", Name: "sip-video", Prepare: harness.Plain(sipvideo.Run),
		What: "baresip and linphone are video telephones: pictures decode at both ends, the source is switched during " +
			"the call, the call is recorded, and a telephone without H.264 gets sound alone"},
	{Kind: "run", Name: "evacuation", Prepare: harness.Plain(onesite.RunEvacuation),
		What: "30 people at consoles, telephones and radios are ordered to evacuate: each sees or hears it " +
			"until it has confirmed, and the record names who did, how and when, and who never did"},
	{Kind: "run", Name: "inbox", Prepare: inbox.Prepare,
		What: "one contract for ten kinds of device: a buried order, a restart, a correction, an exercise, a typed " +
			"SOS, words beside the key, an unknown kind and a full disk"},
	{Kind: "run", Name: "adapters", Prepare: adapters.Prepare,
		What: "adapters of all three roles are killed, stopped and flooded under traffic: nothing is lost or doubled, " +
			"each fault is a problem, and speech is at most 10 ms later than by an analogue radio; one adapter serves 300 " +
			"radios and three groups, and is back within 10 s when its node dies"},
	{Kind: "run", Name: "plan", Prepare: harness.Plain(servers.RunPlan),
		What: "one click starts a typhoon plan; its level is raised while the leader dies, and it is ended: " +
			"every step happens, and once"},
	{Kind: "run", Name: "exercise", Prepare: harness.Plain(onesite.RunExercise),
		What: "an exercise at a server with every kind of gateway: nothing leaves through those that take no " +
			"part, though real traffic does"},
	{Kind: "run", Name: "checkup", Prepare: sites.RunCheckup,
		What: "five things are broken on purpose while the fibre works: the test before the season finds each, and " +
			"passes when they are mended"},
	{Kind: "run", Name: "warning", Prepare: sites.RunWarning,
		What: "a province's red warning reaches 2000 people of a county by page, text, call, radio and " +
			"broadcast while a node dies: nobody is called twice, and both sites have the same evidence"},
	{Kind: "run", Name: "replies", Prepare: replies.Prepare,
		What: "150 people answer a warning by SMS while nobody is at the desk: which pleas the site above hears of, " +
			"and what counts as a confirmation or a figure"},
	{Kind: "run", Name: "night", Needs: harness.OwnMounts, Prepare: sites.RunNight,
		What: "a night of calls for help, messages, orders, warnings, reports and plans at three levels of " +
			"sites: witnesses at the devices say whether the API and the pages told the truth"},
	{Kind: "run", Name: "agree", Prepare: agree.Prepare,
		What: "random nights of calls for help, takings and ends at a county and a township, with faults: the API " +
			"and the pages of both sites show what a model says is owed, each thing once"},
	{Kind: "run", Name: "review", Prepare: review.Run,
		What: "a night is gathered by its city, played again in Chromium and exported: nothing that the witnesses " +
			"saw is missing; a timeline of a million items opens at once"},
	{Kind: "run", Name: "province", Prepare: province.Run,
		What: "a tree of sites on four levels, 1402 in virtual time and 40 as real servers: a message to all, a " +
			"warning's evidence, a typhoon, speech, positions and idle costs, beside nats-server"},
	{Kind: "run", Name: "thin", Prepare: province.RunThin,
		What: "townships have only Beidou, shortwave or a stick: what people's words and photos cost and how long they wait, " +
			"also by a neighbour and round a dead county"},
	{Kind: "run", Name: "scene", Needs: harness.OwnNetwork, Prepare: scene.Prepare,
		What: "a township's drone is watched and its desk is called from the province, by satellite; vehicles find " +
			"each other, and a terminal calls for help while its site is dead"},
	{Kind: "run", Name: "first-contact", Prepare: harness.Plain(onesite.RunFirstContact),
		What: "30 telephones of different makes register, call, hold, transfer and talk in a group: which ones " +
			"are refused or hear nothing, and at which step"},
	{Kind: "run", Name: "pocket", Needs: harness.OwnNetwork, Prepare: onesite.RunPocket,
		What: "smartphones enrolled by a QR code: they talk with a console, a telephone and a radio, lose the " +
			"network for 10 minutes and their server; nothing that was written is lost"},
	{Kind: "run", Name: "bad-days", Needs: harness.OwnNetwork, Prepare: baddays.Run,
		What: "nine bad days of an administrator, from the packages and by the manual; then an hour without an alarm"},
	{Kind: "run", Name: "mumble", Needs: harness.OwnNetwork, Prepare: onesite.RunMumble,
		What: "two independent Mumble clients talk with a console, a telephone and a radio, confirm an order, are " +
			"revoked, and lose their node"},
	{Kind: "run", Name: "conference", Prepare: onesite.RunConference,
		What: "a conference of consoles and telephones, then one of two sites: several speak at once, the chair " +
			"has its powers, the satellite fades and breaks, the recording is whole"},
	{Kind: "run", Name: "restored", Needs: harness.OwnMounts, Prepare: sites.BuiltinScenario("restored"),
		What: "a site restored from a backup is sent again what it has lost, and nothing twice"},
	{Kind: "run", Name: "partners", Prepare: harness.Plain(partners.Run),
		What: "a site of another tree and an account see only what is disclosed, and a joint group talks although " +
			"both sites have the same numbers"},
	{Kind: "run", Name: "demo", Prepare: tour.Prepare,
		What: "the demonstration's tour in Chromium: speech goes on while the leader is killed, and a township's " +
			"messages arrive once by fibre, satellite, shortwave, Beidou and stick"},
	{Kind: "run", Name: "desk", Prepare: desk.Prepare,
		What: "the desk stays calm in the demonstration's bad night, also with ten times the events, and a slow PC " +
			"keeps its link, its seat and its draft"},
	{Kind: "run", Name: "s3", Prepare: servers.RunS3,
		What: "a site backs itself up to SeaweedFS, loses its disk, and is restored from there with its configuration"},
	{Kind: "run", Name: "courier", Needs: harness.OwnMounts, Prepare: sites.BuiltinScenario("courier"),
		What: "two sites without a link exchange files twice: all messages and receipts arrive exactly once"},
	{Kind: "run", Name: "flash", Prepare: harness.Plain(radios.RunFlash),
		What: "flash texts over a thin link that is busy with routine: their delay, the cost to routine " +
			"traffic, and the traffic of an idle link"},
	{Kind: "run", Name: "typhoon", Prepare: harness.Plain(radios.RunTyphoon),
		What: "an island county has shortwave and Beidou left for a night: flash texts, a bulletin that breaks " +
			"off, and silence; in virtual time"},
	{Kind: "bench", Name: "modems", Prepare: radios.BenchModems,
		What: "direwolf at 300 baud and codec2's DATAC3 on fading shortwave channels: frames that arrive"},
	{Kind: "bench", Name: "thin", Prepare: harness.Plain(radios.BenchThin),
		What: "the octets of a message, of texts and of an idle link on a thin bearer"},
	{Kind: "bench", Name: "text", Prepare: harness.Plain(radios.BenchText),
		What: "the size of thirty emergency messages on a thin bearer"},
	{Kind: "bench", Name: "recordings", Prepare: onesite.BenchRecordings,
		What: "16 cameras of 2 Mbit/s recorded at once: CPU of the server, pictures missing"},
	{Kind: "bench", Name: "record", Prepare: servers.BenchRecord,
		What: "messages through the client API of three nodes, beside etcd and nats-server"},
}
