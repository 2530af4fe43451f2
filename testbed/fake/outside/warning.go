package outside

import (
	"time"

	"github.com/guantong-net/guantong/fusion/warning"
)

// Rainstorm returns a red warning for the county of SenderID that is valid for three hours.
func Rainstorm(identifier string, sent time.Time) warning.Warning {
	sent = sent.Truncate(time.Second)
	return warning.Warning{
		ID:   warning.ID{Sender: "weather", Identifier: identifier, Sent: sent},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{
			Hazard: "11B03", Colour: warning.Red, Period: warning.Period{Effective: sent, Expires: sent.Add(3 * time.Hour)},
			Area: warning.Area{{Divisions: []warning.Division{"331124000000"}}},
			Texts: []warning.Text{{
				Language: "zh-CN", Event: "暴雨", Issuer: "县气象台", Places: []string{"全县"}, Headline: "暴雨红色预警", Description: "请立即转移。",
			}},
		}},
	}
}

// Following returns a message that updates or cancels another one a minute later.
func Following(w warning.Warning, kind warning.Kind) warning.Warning {
	next := Rainstorm(w.ID.Identifier+"-"+string(kind), w.ID.Sent.Add(time.Minute))
	next.Kind, next.Refers = kind, []warning.ID{w.ID}
	return next
}
