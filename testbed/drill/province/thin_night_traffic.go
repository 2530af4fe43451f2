package province

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

var (
	nightReports = []string{"水位已超警戒线%d厘米，还在上涨", "已转移群众%d人，安置点缺棉被", "进村公路塌方%d米，车辆无法通行",
		"海塘巡查完毕，发现渗水%d处，正在抢修", "全镇停电，发电机柴油还能用%d小时", "东岙那边老桥漫水了，%d户人家绕后山过来",
		"敬老院%d位老人都搬到中心小学二楼，有两个要吃降压药", "码头还有%d条小船没拖上岸，船主电话打不通"}
	nightAnswers = []string{"收到，请%d分钟后再报", "救援队已出发，约%d分钟后到达", "物资%d件已装车，注意接收",
		"先保人，东西不要管了，%d分钟后给我回话", "供电所说天亮前修不好，给你们送%d桶柴油"}
	nightFlashes = []string{"台风今夜登陆，各乡镇%d分钟内完成转移", "上游水库%d分钟后泄洪，沿河人员立即撤离",
		"风眼过境别出门，%d分钟后回南风更大", "各乡镇%d分钟内报一次转移人数和失联情况"}
	nightPleas = []string{"快来，%d人被困屋顶", "泥石流埋了两间房，%d人没出来"}
)

const (
	nightOrder  = "沿河各村人员立即撤离到安置点"
	nightWarned = 40 // people of each township who confirm the warning
	helpRank    = -2
	leadingRank = -1
	answerAfter = 5 * time.Minute // whether the question has come or not, so that both schedules get the same traffic
	placeOctets = 7
	// templateOctets is what the best schedule pays for a warning.
	templateOctets = 40
	quietEnd       = 30 * time.Minute // nothing new is said in the night's last minutes
)

func (n *thinNight) planTraffic() {
	n.often(30*time.Minute, func() { n.write(aText, thinCounty, everybody, fusion.Flash, nightFlashes) })
	n.often(2*time.Hour, func() { n.write(aText, centre, everybody, fusion.Flash, nightFlashes) })
	n.once(n.warn)
	n.once(n.order)
	for _, s := range n.living {
		answer := func() { n.write(anAnswer, thinCounty, deskGroup(s), fusion.Priority, nightAnswers) }
		n.often(time.Hour, func() {
			if n.write(aText, s, deskGroup(s), fusion.Routine, nightReports); n.random.IntN(3) == 0 {
				n.After(answerAfter, answer)
			}
		})
		n.often(nightLength, func() {
			n.write(aPlea, s, deskGroup(s), fusion.Routine, nightPleas).rank = helpRank
			n.After(answerAfter, answer)
		})
		n.often(nightLength, func() { n.pressSOS(s) })
		n.often(2*nightLength, func() { n.write(aText, s, everybody, fusion.Immediate, nightReports) })
		n.once(func() { n.signReport(s) })
	}
}

// often plans something at random times, with a mean pause.
func (n *thinNight) often(pause time.Duration, do func()) {
	for at := time.Duration(0); ; n.After(at, do) {
		if at += time.Duration(n.random.ExpFloat64() * float64(pause)); at > nightLength-quietEnd {
			return
		}
	}
}

func (n *thinNight) once(do func()) { n.within(nightLength-quietEnd, do) }

func (n *thinNight) within(limit time.Duration, do func()) {
	n.After(time.Duration(n.random.Int64N(int64(limit))), do)
}

func (n *thinNight) octetsOf(words string) int {
	coded, _ := n.coder.Encode(words) // it codes any short text
	return len(coded)
}

func (n *thinNight) write(kind sayingKind, from fusion.Site, group fusion.Number, level fusion.Precedence,
	forms []string) *saying {
	words := fmt.Sprintf(forms[n.random.IntN(len(forms))], 2+n.random.IntN(60))
	id := n.Sites[from].Do(command.MessagePost,
		state.Message{From: dutyOfficer(from), To: []fusion.Number{group}, Text: words, Precedence: level})
	readers := slices.DeleteFunc(slices.Clone(n.living), func(s fusion.Site) bool {
		return s == from || (group != everybody && group != deskGroup(s))
	})
	if from > thinCounty {
		readers = append(readers, thinCounty)
	}
	x := n.note(&saying{kind: kind, id: id, from: from, octets: n.octetsOf(words), rank: int(level), readers: readers})
	const untilQueued = 500 * time.Millisecond
	n.After(untilQueued, func() { n.readTold(x) })
	return x
}

// readTold notes the waits that a dispatcher sees where a text waits for a card first.
func (n *thinNight) readTold(x *saying) {
	const all = 1000
	line, _, err := n.Sites[max(x.from, thinCounty)].Letters().Line(all)
	n.err = cmp.Or(n.err, err)
	for _, item := range line {
		if item.Cargo.ID == x.id && slices.Contains(x.readers, item.Dest) {
			x.told[item.Dest] = n.Now.Sub(x.at) + item.Way.Wait
		}
	}
}

// pressSOS has a villager call for help. The county takes the alert, and the township ends it an hour later.
func (n *thinNight) pressSOS(s fusion.Site) {
	caller := state.Unit{Number: person(s, len(n.said)), Name: callers[len(n.said)%len(callers)], Kind: state.PersonUnit}
	n.Sites[s].Do(command.UnitSet, caller)
	id := n.Sites[s].Do(command.AlertRaise,
		state.Alert{Unit: caller.Number, Group: deskGroup(s), Lat: new(28.14286), Lon: new(120.28571)})
	n.note(&saying{kind: anSOS, id: id, from: s, octets: n.octetsOf(caller.Name) + placeOctets, rank: helpRank,
		readers: []fusion.Site{thinCounty}})
	n.After(answerAfter, func() { _, _ = n.Sites[thinCounty].Try(command.AlertAck, state.AlertChange{ID: id}) })
	n.After(time.Hour, func() { n.Sites[s].Do(command.AlertClear, state.AlertChange{ID: id}) })
}

// warn has the county issue a red warning, which people confirm within ten minutes of its arrival.
func (n *thinNight) warn() {
	county := n.Sites[thinCounty]
	id := county.NewID()
	notice, err := notify.Writer{View: county.State(), ID: id, Now: n.Now}.Issue(notify.WarningDraft{Hazard: typhoonCode,
		Colour: warning.Red, Issuer: "海湾县气象台", Place: "海湾县", Divisions: []string{n.code[thinCounty]}})
	n.err = cmp.Or(n.err, err)
	county.DoAs(id, command.NoticeAdd, notice)
	n.note(&saying{kind: aWarning, id: id, from: thinCounty, octets: templateOctets, rank: leadingRank, readers: n.living})
	w := &redWarning{virtualTree: n.virtualTree, id: id}
	for _, s := range n.living {
		w.awaitWarning(n.Sites[s], nightWarned)
	}
	n.After(2*time.Hour, func() { w.over, n.err = true, cmp.Or(n.err, w.err) })
}

// order has the county order an evacuation, for which each member signs within ten minutes of its arrival.
func (n *thinNight) order() {
	county, giver := n.Sites[thinCounty], dutyOfficer(thinCounty)
	r := state.RollCall{ID: county.NewID(), Group: everybody, Lines: 1, Node: "node-1",
		Start: state.MillisOf(n.Now), Order: nightOrder, Called: []state.RollEntry{{Unit: giver, State: state.RollWaiting}}}
	r.Message = state.OrderMessageID(r.ID)
	county.DoAs(r.Message, command.MessagePost,
		state.Message{From: giver, To: []fusion.Number{everybody}, Text: r.Order, Precedence: fusion.Flash, Sign: true})
	county.DoAs(r.ID, command.RollCallSet, r)
	x := n.note(&saying{kind: anOrder, id: r.ID, from: thinCounty, octets: n.octetsOf(r.Order), rank: leadingRank,
		readers: n.living})
	for _, s := range n.living {
		n.signOnArrival(x, s)
	}
}

func (n *thinNight) signOnArrival(order *saying, s fusion.Site) {
	if _, shown := order.waits[s]; !shown {
		n.After(time.Minute, func() { n.signOnArrival(order, s) })
		return
	}
	for i := range nightMembers {
		n.within(n.d.confirming, func() {
			n.Sites[s].Do(command.ReceiptAdd,
				state.ReceiptChange{Message: state.OrderMessageID(order.id), Recipient: gridWorker(s, i), State: state.Signed})
		})
	}
}

// signReport sends a township's formal report up.
func (n *thinNight) signReport(s fusion.Site) {
	site := n.Sites[s]
	id := site.Do(command.ReportDraft, state.ReportDrafting{Form: state.ReportForm{Kind: landslideCode,
		Title: "后山村山体滑坡", Place: "后山村三组村道上方", Occurred: state.MillisOf(n.Now.Add(-time.Hour)), Source: "村干部现场核实",
		Counts: map[string]int{"injured": 1 + n.random.IntN(3), "missing": 0, "dead": 0}}})
	draft, err := site.State().Report(id)
	n.err = cmp.Or(n.err, err)
	site.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
}

func (n *thinNight) note(x *saying) *saying {
	x.at, x.waits, x.told = n.Now, make(map[fusion.Site]time.Duration), make(map[fusion.Site]time.Duration)
	n.said = append(n.said, x)
	for _, s := range x.readers {
		n.unshown[s] = append(n.unshown[s], x)
	}
	return x
}
