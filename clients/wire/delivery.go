package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// UnarrivedReport is a report that this site has signed, but whose arrival the level above hasn't confirmed.
type UnarrivedReport struct {
	Report   fusion.ID         `json:"report"`
	Incident fusion.ID         `json:"incident"`
	Title    string            `json:"title"`
	Stage    state.ReportStage `json:"stage"`
	Number   int               `json:"number,omitempty"` // which follow-up it is
	Signed   state.Millis      `json:"signed"`
	Due      state.Millis      `json:"due,omitempty"` // deadline for its arrival; signing doesn't meet it
	To       fusion.Site       `json:"to,omitempty"`  // 0: it goes on paper
	ToName   string            `json:"to_name,omitempty"`
	Exercise string            `json:"exercise,omitempty"`
	Delivery delivery.Summary  `json:"delivery"`
}
