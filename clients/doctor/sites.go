package doctor

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

var (
	siteCutOff = problem.Kind{Name: "site_cut_off", Urgent: true,
		What: say("与站点 {1} 的通信中断", "Site {1} is cut off"),
		Why:  say("双方的消息、预警和求救都在排队等待。", "Messages, warnings and calls for help wait at both ends."),
		Do: say("先电话联系对方；再用 guantong site list 查看链路，检查线路、地址和防火墙。",
			"Telephone it. Then see guantong site list, and check the line, the address and the firewall.")}
	siteStalled = problem.Kind{Name: "site_stalled", Urgent: true,
		What: say("站点 {1} 链路通，但不确认消息", "Site {1} has a link, but acknowledges nothing"),
		Why:  say("发给它的消息可能没人看到。", "Nobody there may see what is sent."),
		Do:   say("请对方运行 guantong doctor：多为磁盘已满。", "Have it run guantong doctor: its disk may be full.")}
	siteWithoutQuorum = problem.Kind{Name: "site_no_quorum", Urgent: true,
		What: say("站点 {1} 多数服务器中断，只靠单台维持", "Site {1} has no quorum, and goes on with a single server"),
		Why: say("求救、指令和预警照常收发；这台服务器再停，该站点就会失联。",
			"Calls for help, orders and warnings still cross. If that server stops too, the site is cut off."),
		Do: say("电话问清对方的供电和机房情况，做好代管的准备。",
			"Telephone it about its power and its servers, and get ready to act for it.")}
	linkDown = problem.Kind{Name: "link_down",
		What: say("到站点 {1} 的 {2} 链路不通", "The {2} link to site {1} carries nothing"),
		Why:  say("少了一条通路；其他链路再断，就会失去联系。", "If the other links fail too, the site is cut off."),
		Do:   say("检查两端的设备和线路。", "Check the devices and the line at both ends.")}
	oldRelease = problem.Kind{Name: "old_release",
		What: say("站点 {1} 的版本较旧", "Site {1} runs an older release"),
		Why:  say("它可能显示不了本站发去的部分内容。", "It may not show all that this site sends."),
		Do:   say("请对方按手册 upgrade.md 升级。", "Ask it to upgrade: see upgrade.md.")}
)

// A site names its release within releaseWithin, on a link of at least releaseRate bit/s.
const (
	releaseWithin = time.Minute
	releaseRate   = 32_000
)

// redialWithin is longer than a bearer pauses between two attempts.
const redialWithin = 2 * time.Minute

// Sites returns the problems with a site's neighbours.
func Sites(sites []wire.SiteState, kinds wire.Kinds, now time.Time) (list []problem.Problem) {
	for _, s := range sites {
		number := strconv.Itoa(int(s.Site))
		name := cmp.Or(s.Name, number)
		switch {
		case s.State == "expelled" && !s.OurParent:
			continue
		case s.State == "expelled" || s.State == "cut_off":
			list = append(list, cutOffKind(s, now).Of(number, name).From(timeOf(s.Heard)))
			continue
		case s.Stalled != 0:
			list = append(list, siteStalled.Of(number, name).From(timeOf(s.Stalled)))
		case lacksQuorum(s):
			list = append(list, siteWithoutQuorum.Of(number, name))
		case isOlder(s, now):
			list = append(list, oldRelease.Of(number, name))
		}
		down := func(bearer string) problem.Problem {
			return linkDown.Of(number+" "+bearer, name, cmp.Or(kinds.Bearers[bearer], say(bearer, bearer)))
		}
		for _, l := range s.Links {
			if l.Down != 0 || (l.Trouble != "" && s.Stalled == 0) {
				list = append(list, down(l.Bearer).From(timeOf(l.Down)))
			}
		}
		for _, bearer := range dialledInVain(s, now) {
			list = append(list, down(bearer))
		}
	}
	return list
}

// lacksQuorum reports whether every server that answers for a site is alone.
func lacksQuorum(s wire.SiteState) bool {
	answers := func(alone bool) bool {
		return slices.ContainsFunc(s.Links, func(l wire.SiteLink) bool { return l.Connected() && l.Alone == alone })
	}
	return answers(true) && !answers(false)
}

// dialledInVain returns the bearers that keep failing, and have had no link since the nodes started.
func dialledInVain(s wire.SiteState, now time.Time) (bearers []string) {
	for _, e := range s.LinkErrors {
		listed := slices.ContainsFunc(s.Links, func(l wire.SiteLink) bool { return l.Bearer == e.Bearer })
		if !listed && now.Sub(timeOf(e.At)) < redialWithin && !slices.Contains(bearers, e.Bearer) {
			bearers = append(bearers, e.Bearer)
		}
	}
	return bearers
}

// cutOffKind keeps the kind's name, by which monitors know it.
func cutOffKind(s wire.SiteState, now time.Time) problem.Kind {
	k := siteCutOff
	refusesUs := func(e wire.LinkError) bool {
		isRemote := strings.Contains(e.Error, "remote") // as Go's TLS and QUIC mark the other end's alert
		return isRemote && strings.Contains(e.Error, "tls: bad certificate") && now.Sub(timeOf(e.At)) < redialWithin
	}
	if slices.ContainsFunc(s.LinkErrors, refusesUs) {
		k.What = say("线路是通的，但站点 {1} 不接受本站", "The line works, but site {1} doesn't accept this site")
		k.Do = say("电话联系对方：可能是回执尚未录入、接入码已撤销、本站已被断开，或两边时钟不准。",
			"Telephone it. It may lack our reply, have revoked our code or cut us out, or a clock may be wrong.")
		return k
	}
	switch s.Silence {
	case wire.NotTried:
		k.What = say("到站点 {1} 只剩窄带链路，尚未试通", "Only a thin link to site {1} is left, not tried yet")
		k.Why = say("发一条消息才能知道是否通。", "Only a message will show whether it works.")
	case wire.ByFiles:
		k.What = say("站点 {1} 没有链路，靠离线摆渡", "Site {1} has no link, and is served by files")
	case wire.NoAnswer:
		k.What = say("站点 {1} 在窄带链路上没有应答", "Site {1} doesn't answer on its thin link")
	}
	return k
}

func isOlder(s wire.SiteState, now time.Time) bool {
	couldTell := func(l wire.SiteLink) bool {
		return l.Ready && l.Down == 0 && !l.OneWay && !l.Others && !l.Thin && l.Rate >= releaseRate &&
			now.Sub(timeOf(l.Since)) > releaseWithin
	}
	return s.ClusterVersion < state.ClusterVersion && (s.Release != "" || slices.ContainsFunc(s.Links, couldTell))
}

// AfterRestore dates problems no earlier than a restore. A backup only knows when a site or a telephone was last
// heard before it was made. restored is 0 for a site that wasn't restored.
func AfterRestore(restored state.Millis, list []problem.Problem) []problem.Problem {
	for i, p := range list {
		if p.Since != 0 {
			list[i].Since = max(p.Since, int64(restored))
		}
	}
	return list
}
