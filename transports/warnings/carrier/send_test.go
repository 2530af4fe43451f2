package carrier

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports/warnings/carrier/pdu"
)

var twoParts = strings.Repeat("雨", 71)

func TestWindowAndRateAreKept(t *testing.T) {
	withOperator(t, Settings{Window: 3, Rate: 2, CountryCode: true}, func(o *operator) {
		var results []<-chan error
		for range 4 {
			results = append(results, o.send("0086"+mobile, "雨"))
		}
		for _, want := range []int{2, 3, 3} {
			if wait(900 * time.Millisecond); len(o.packets) != want {
				o.Fatalf("%d are under way, want %d", len(o.packets), want)
			}
		}
		first := o.next(submitSM)
		for range 3 {
			o.respond(o.next(submitSM), 0, "")
		}
		o.respond(first, 0, "")
		o.check(<-results[0], <-results[1], <-results[2], <-results[3])
		if !bytes.Contains(first.Body, []byte("\x01\x0186"+mobile+"\x00")) {
			o.Errorf("no international number in %q", first.Body)
		}
	})
}

func TestARefusedPartIsNoSentText(t *testing.T) {
	for _, c := range []struct {
		statuses             []uint32
		words, reason, fault string
	}{
		{[]uint32{0, 0x0A}, "10 ESME_RINVSRCADR 发送号码有误", "sms_refused", "refused"},
		{[]uint32{0x0B}, "11 ESME_RINVDSTADR 接收号码有误", "sms_refused", ""},
		{[]uint32{1025}, "1025 余额不足", "sms_refused", "no_credit"},
		{[]uint32{1026}, "1026 请向运营商查询此错误码", "sms_refused", "refused"},
		{[]uint32{0x58, 0x58, 0x58}, "88 ESME_RTHROTTLED 发送过快", "sms_later", "overloaded"},
	} {
		withOperator(t, Settings{NoCredit: []uint32{1025}}, func(o *operator) {
			err := o.exchange(mobile, twoParts, c.statuses...)
			if fusion.ReasonOf(err) != c.reason || fusion.DetailOf(err) != "line answered: "+c.words {
				o.Errorf("got %v, want %s", err, c.words)
			}
			o.report("1", "DELIVRD")
			o.wantEvents()
			o.wantFault(c.fault)
			o.check(o.exchange(mobile, twoParts, 0, 0x58, 0))
			o.wantFault("")
		})
	}
}

func TestThreeRefusedNumbersAreAFaultButRetriesAreNot(t *testing.T) {
	withOperator(t, Settings{}, func(o *operator) {
		for _, last := range "11223" {
			o.wantFault("")
			_ = o.exchange("1390000111"+string(last), "雨", 0x0B)
		}
		o.wantFault("refused")
	})
}

func TestATextIsDeliveredOnceAndOnlyWithAllItsParts(t *testing.T) {
	withOperator(t, Settings{}, func(o *operator) {
		o.check(o.exchange(mobile, twoParts, 0, 0))
		o.report("1", "DELIVRD")
		o.report("1", "DELIVRD")
		o.report("2", "ENROUTE")
		o.report("9", "DELIVRD")
		o.wantEvents()
		o.report("2", "DELIVRD")
		o.report("2", "DELIVRD")
		o.wantEvents("delivered true")

		wait(time.Second)
		o.check(o.exchange(mobile, twoParts, 0, 0)) // the doubled reports above have the same IDs
		o.check(o.conn.Close())
		o.logIn(0)
		o.report("2", "UNDELIV")
		o.report("1", "DELIVRD")
		o.wantEvents("delivered false")

		result := o.send(mobile, "雨")
		submit := o.next(submitSM)
		o.report("00AB", "DELIVRD")
		o.respond(submit, 0, "ab")
		o.check(<-result)
		o.wantEvents("delivered true")
	})
}

func TestAReportOutlastsAReload(t *testing.T) {
	withOperator(t, Settings{}, func(o *operator) {
		o.check(o.exchange(mobile, "雨", 0))
		next, err := New(o.g.cfg, o.g.deps)
		o.check(err)
		o.stop()
		o.next(unbind)
		next.Succeed(o.g)
		next.takeReport(Report{Report: pdu.Report{ID: "1", State: "DELIVRD"}})
		o.wantEvents("delivered true")
	})
}

func TestTheGatewayConnectsAgain(t *testing.T) {
	for _, breakIt := range []func(*operator){
		func(o *operator) { o.check(o.conn.Close()) },
		func(o *operator) { _, _ = o.conn.Write([]byte("HTTP")) },
		func(o *operator) { o.write(pdu.Packet{Command: unbind}); o.next(unbind | response) },
		func(o *operator) { o.next(enquireLink); wait(answerTimeout) },
	} {
		withOperator(t, Settings{}, func(o *operator) {
			breakIt(o)
			o.wantFault("no_answer")
			o.logIn(0x0E)
			o.wantFault("refused")
			err := o.exchange(mobile, "雨")
			if fusion.FaultOf(err) != fusion.CutOff || !strings.Contains(err.Error(), "密码错误") {
				o.Error(err)
			}
			o.logIn(0)
			o.wantFault("")
			o.check(o.exchange(mobile, "雨", 0))
		})
	}
}

func TestAnOperatorThatOnlyTakesLogInsStaysFaulty(t *testing.T) {
	withOperator(t, Settings{}, func(o *operator) {
		if err := o.exchange(mobile, "雨"); fusion.FaultOf(err) != fusion.CutOff {
			o.Error(err)
		}
		o.next(submitSM)
		o.logIn(0)
		o.wantFault("no_answer")
	})
}

func TestATextThatIsGivenUpShowsASlowOperator(t *testing.T) {
	for patience, fault := range map[time.Duration]string{time.Second: "", slowAnswer: "no_answer"} {
		withOperator(t, Settings{}, func(o *operator) {
			ctx, cancel := context.WithCancel(o.Context())
			time.AfterFunc(patience, cancel)
			if err := o.g.Send(ctx, notify.Text{To: mobile, Text: "雨"}); err == nil {
				o.Error("an unanswered text counts as sent")
			}
			o.wantFault(fault)
		})
	}
}

func TestOnlyAFinalReportSettlesAText(t *testing.T) {
	form := func(id, state string) string {
		return "id:" + id + " sub:001 dlvrd:001 submit date:2701021330 done date:2701021331 stat:" + state + " err:000 text:"
	}
	withOperator(t, Settings{}, func(o *operator) {
		send := func(id string) {
			result := o.send(mobile, "雨")
			o.respond(o.next(submitSM), 0, id)
			o.check(<-result)
		}
		send("00B8BE09")
		o.deliver(0x20, form("00B8BE09", "WAITING"))
		o.wantEvents()
		o.deliver(4, form("00B8BE09", "DELIVERED"))
		o.wantEvents("delivered true")
		send("00B8BE0A")
		o.deliver(4, form("0012107274", "UNDELIV"))
		if facts := fmt.Sprint(o.g.State().Facts); !strings.Contains(facts, "decimal_reports: true") ||
			!strings.Contains(facts, "reports_without_text 1") {
			o.Error(facts)
		}
		o.deliver(0, form("00B8BE0A", "UNDELIV"))
		o.wantEvents("delivered false")
		result := o.send("13900002222", "雨")
		o.respond(o.next(submitSM), 0, "7")
		o.check(<-result)
		o.deliver(0, form("7", "DELIVRD")) // another mobile forges it
		o.wantEvents()
	})
}

func TestTheFirstPartLeavesRoomForTheOperatorsSignature(t *testing.T) {
	for characters, want := range map[int]string{64: "[128]", 65: "[128 14]", 130: "[128 140 10]"} {
		var octets []int
		for _, part := range pdu.Split(mobile, strings.Repeat("雨", characters), "【某县应急】", 1) {
			octets = append(octets, len(part.Data))
		}
		if fmt.Sprint(octets) != want {
			t.Errorf("%d characters: %v", characters, octets)
		}
	}
}

func TestAReportThatReachesAnotherNodeOfTheAccountIsPassedOn(t *testing.T) {
	withOperator(t, Settings{}, func(o *operator) {
		other, err := New(o.g.cfg, Deps{Share: o.g.TakeShared, Log: o.g.deps.Log})
		o.check(err, o.exchange(mobile, twoParts, 0, 0))
		o.g.deps.Share = func(list []Report) { o.Errorf("the sender passes on %v", list) }
		o.report("1", "DELIVRD")
		other.takeReport(Report{pdu.Report{ID: "2", State: "UNDELIV"}, "13700002222"}) // not its recipient
		o.wantEvents()
		other.takeReport(Report{Report: pdu.Report{ID: "2", State: "DELIVRD"}})
		o.wantEvents("delivered true")
	})
}
