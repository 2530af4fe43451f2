package inbox

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Outcome says what has become of a text or a call for help.
type Outcome struct {
	Alerted   bool      // an alert was raised, or sounds and is being tried
	Confirmed fusion.ID // the item that it has confirmed
	Posted    bool      // it is a message
	Held      bool      // only this node has the alert or the message yet
	Answers   []Answer  // for the person, in this order
}

// Answer is a line for the person. A device on a thin link may leave out those whose Tone is Plain.
type Answer struct {
	Tone Tone
	Text string
}

// Tone says how an answer is signalled, on a device that can.
type Tone int

// The tones.
const (
	Plain     Tone = iota
	Done           // it has worked
	Attention      // it has worked, but not as the person may believe
	Failed         // the person must try again, or by other means
)

func (o *Outcome) answer(tone Tone, text string) { o.Answers = append(o.Answers, Answer{tone, text}) }

// NotSent answers a text that a gateway has no room for. A text for which help.MayBe holds goes to Inbox.Call instead.
func NotSent(text string) Answer { return Answer{Failed, textNotSent + excerpt(text)} }

// HeldRefused tells a writer that a held message won't be sent after all.
func HeldRefused(m state.Message) Answer { return Answer{Failed, textHeldRefused + excerpt(m.Text)} }
