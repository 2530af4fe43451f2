package commands

import (
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
)

func siteCommand() cmdline.Command {
	unwrap := member.Unwrap // mail and chat programs break cards and tokens into lines
	return requests("site", "Enrol other sites, share groups with them, and show their links.", []cmdline.Command{{
		Name: "invite", Words: "SITE [DURATION] [neighbour]",
		Summary: "Print a token with which that site can join below ours, or enrol as a neighbour only.",
		Example: "guantong site invite 42 2h",
	}, {
		Name: "enrol", Words: "TOKEN@HOST:7400", Mend: unwrap,
		Summary: "Enrol this site and the inviting one with each other.",
		Example: "guantong site enrol TOKEN@192.0.2.1:7400",
	}, {
		Name: "join", Words: "TOKEN@HOST:7400 [CODE]", Mend: unwrap,
		Summary: "Enrol with the inviting site, and take it as our parent in the tree. CODE is our division's.",
		Example: "guantong site join TOKEN@192.0.2.1:7400 331124",
	}, {
		Name: "adopt", Words: "SITE", Summary: "Let an enrolled site be below ours in the tree.",
		Example: "guantong site adopt 43",
	}, {
		Name: "link", Words: "HOST:7400",
		Summary: "Make an extra link with any site of our tree, without an invitation.",
		Example: "guantong site link 192.0.2.7:7400",
	}, {
		Name:    "card",
		Summary: "Print our site's card, with which another site can enrol us without a link.",
		Example: "guantong site card",
	}, {
		Name: "admit", Words: "CARD [wait | HOST:7400 ...] [via=SITE,...]", Mend: unwrap,
		Summary: "Enrol another site by its card, or change how it is reached.",
		Example: "guantong site admit CARD wait via=3,4",
	}, {
		Name: "place", Words: "CODE|none [under SITE]",
		Summary: "Set our division's code (GB/T 2260) and the site above ours.",
		Example: "guantong site place 331124 under 2",
	}, {
		Name: "share", Words: "GROUP [SITE | below=SITE ...]",
		Summary: "Set the sites that share one of our talk groups.",
		Example: "guantong site share 10001 2 below=7",
	}, {
		Name: "list", Summary: "List the neighbouring sites and their links.", Example: "guantong site list",
	}, {
		Name: "tree", Summary: "List all sites of the tree, and what is wrong with them.", Example: "guantong site tree",
	}, {
		Name: "cut", Words: "SITE", Summary: "Stop all traffic with another site at once.",
		Example: "guantong site cut 42",
	}, {
		Name: "follow", Words: "SITE INCARNATION",
		Summary: "Choose the real one, if a site and its restored copy are both running.",
		Example: "guantong site follow 42 INCARNATION",
	}}...)
}
