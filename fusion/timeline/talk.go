package timeline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

func (p *reading) bursts() error {
	if !p.filter.wants(Speech) {
		return nil
	}
	return p.view.EachBurst(p.from, func(at Millis, b state.Burst) bool {
		if !p.goOn(at) {
			return false
		}
		id := b.ID.String()
		x := Item{Key: id, Of: id, Site: cmp.Or(b.Site, b.Talker.Site()), Kind: Speech, At: at,
			Until: at + Millis(b.Duration), Known: burstKnown(b, at), Unit: b.Talker,
			Who: cmp.Or(b.Name, p.nameAt(b.Talker, at)), Exercise: b.Exercise, Urgent: b.Emergency,
			Files: []File{{Name: id + ".ogg", Type: "audio/ogg", Size: b.Size}}}
		if b.Late {
			x.happened = p.corrected(x.Site, at)
		}
		if !b.OnItsWay() && b.File != "" {
			x.Files[0].Ref = "burst:" + id
		}
		if x.To, x.Groups = p.recipients(at, b.Groups...); !b.Call.IsZero() {
			x.What, x.Of = "in_call", b.Call.String()
			x.Filed = p.filed[id]
		}
		p.addCarriage(&x, b.ID)
		p.addOwn(x)
		return true
	})
}

// burstKnown returns when this site could hear a burst.
func burstKnown(b state.Burst, spoken Millis) Millis {
	if b.Late {
		return cmp.Or(b.SketchCame, b.Arrived)
	}
	return spoken
}

// maxDrag is how far a neighbour's clock can drag a message's stamp ahead of its time.
const maxDrag = Millis(clock.MaxAhead)

// datedWell reports whether a message's stamp, by which the record files it, bears its time out.
func datedWell(m state.Message) bool {
	stamp := Millis(clock.Stamp(m.HLC).Millis())
	return m.At <= stamp && m.At >= stamp-maxDrag
}

func (p *reading) messages() error {
	if !p.filter.wants(Message, Picture) {
		return nil
	}
	return p.view.EachMessage(p.from, func(stamp Millis, m state.Message) bool {
		at := m.At
		if !datedWell(m) { // lateMessages has it, unless an older release took it
			at = stamp
		}
		if p.has(at) && p.goOn(at) && (datedWell(m) || p.messageKnown(m.ID, 0) == 0) {
			p.addOwn(p.messageItem(m, at))
		}
		return stamp < p.until+maxDrag
	})
}

// lateMessages lists messages at their arrival, if a wrong clock has dated them, or they are from before the timeline.
func (p *reading) lateMessages() error {
	if !p.filter.wants(Message, Picture) {
		return nil
	}
	return p.view.EachMessageCame(p.from, func(came Millis, m state.Message) bool {
		if !datedWell(m) || m.At < p.Reader.from || m.At >= p.to {
			x := p.messageItem(m, came)
			x.Written = cmp.Or(x.happened, x.Written)
			p.addOwn(x)
		}
		return p.goOn(came)
	})
}

func (p *reading) messageItem(m state.Message, at Millis) Item {
	id := m.ID.String()
	x := Item{Key: id, Of: id, Site: m.From.Site(), Kind: Message, At: at, Written: m.Written, Unit: m.From,
		Who: p.nameAt(m.From, m.At), Text: m.Text, Files: p.files(m.Attachments), Exercise: m.Exercise,
		Urgent: m.Precedence <= fusion.Flash || m.Plea != nil}
	x.To, x.Groups = p.recipients(m.At, m.To...)
	if m.Outside != nil {
		x.What, x.Who = "outside", cmp.Or(m.Outside.Name, m.Outside.Number, x.Who)
	}
	if slices.ContainsFunc(x.Files, File.isPicture) {
		x.Kind = Picture
	}
	if m.HasList() { // the order's own item counts signatures together with keys and words
		x.What = "order"
	} else if m.Sign {
		p.addSignatures(&x, m.ID)
	}
	if x.Site != p.self.Number {
		x.Known, x.happened = p.messageKnown(m.ID, at), p.corrected(x.Site, m.At)
	} else {
		p.addCarriage(&x, m.ID)
	}
	return x
}

const maxSigned = 200

func (p *reading) addSignatures(x *Item, message fusion.ID) {
	receipts, err := p.view.Receipts(message)
	p.note(err)
	x.Coverage = &Coverage{}
	for _, r := range receipts {
		if r.State >= state.Delivered {
			x.Coverage.Reached++
		}
		if i := slices.IndexFunc(r.Steps, func(s state.ReceiptStep) bool { return s.State == state.Signed }); i >= 0 {
			x.Coverage.Confirmed++
			after := p.answeredAt(r.Recipient.Site(), r.Steps[i].At, x.At) - x.At
			x.Signed = append(x.Signed, Signature{p.nameAt(r.Recipient, x.At+after), after})
		}
	}
	slices.SortStableFunc(x.Signed, func(a, b Signature) int { return cmp.Compare(a.After, b.After) })
	x.Signed = x.Signed[:min(len(x.Signed), maxSigned)]
}

func (p *reading) messageKnown(id fusion.ID, written Millis) Millis {
	came, err := p.view.MessageCame(id)
	p.note(err)
	return cmp.Or(came, written)
}

func (f File) isPicture() bool {
	return strings.HasPrefix(f.Type, "image/") || strings.HasPrefix(f.Type, "video/")
}

func (p *reading) files(list []state.Attachment) (files []File) {
	for _, a := range list {
		_, awaited, err := p.view.Content(a.Hash)
		came, cameErr := p.view.FileCame(a.Hash)
		f := File{Name: a.Name, Type: a.Type, Size: a.Size, Came: came, Awaited: awaited}
		if p.note(cmp.Or(err, cameErr)); !awaited {
			f.Ref = "file:" + strings.TrimPrefix(a.Hash, hashPrefix)
		}
		files = append(files, f)
	}
	return files
}

func (p *reading) calls() error {
	if !p.filter.wants(Call) {
		return nil
	}
	return p.view.EachCall(p.from, func(at Millis, c state.CallRecord) bool {
		if !p.goOn(at) {
			return false
		}
		x := Item{Key: "call " + c.ID.String(), Of: c.ID.String(), Kind: Call, What: c.Result, At: at, Until: c.End,
			Unit: c.From, Who: cmp.Or(c.FromName, p.nameAt(c.From, at)), Exercise: c.Exercise}
		if c.From != 0 && c.FromName == c.From.String() { // such as another site's duty room
			x.Who = p.siteName(c.From.Site()) + " " + p.nameAt(c.From, at)
		}
		// A call that a dispatcher placed names their own position. One that the duty phone took names that telephone.
		x.Incoming = c.Position != 0 && (c.To == c.Position || !p.wasPlacedAtConsole(c))
		if (c.Result == "missed" || c.Result == "failed") && c.Answered != 0 { // missed, if somebody should call back
			x.What = brokeOff
		}
		if x.To, x.Groups = p.recipients(at, cmp.Or(c.To, c.Position)); c.ToDigits != "" {
			x.To, x.Groups = []string{c.ToDigits}, nil
		}
		if c.Answered != 0 {
			x.Waited = c.Answered - c.Start
		}
		p.addOwn(x)
		return true
	})
}

// brokeOff is the outcome of a call that was answered, and lost before its end.
const brokeOff = "broke_off"

func (p *reading) wasPlacedAtConsole(c state.CallRecord) bool {
	if c.By == "" || c.From == 0 {
		return false
	}
	u, err := p.view.User(c.By)
	p.note(err)
	return cmp.Or(u.Unit, c.From) == c.From // a deleted user is taken to be the caller
}
