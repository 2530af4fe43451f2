package record

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// usualTypes take three bits. The list is part of the format.
var usualTypes = []op.Type{op.MessageSent, op.CircularVouched, op.AlertChanged, op.OrderChanged, op.NoticeSent,
	op.UnitDefined, op.MatterTold}

// timeBits hold a time in ms until the year 2039. A later one takes 64.
const timeBits = 41

func (c *coder) op(r *Record, o *op.Op) {
	c.ends(r, &o.Origin, &o.Incarnation)
	c.numbers(r, o)
	c.opType(&o.Type)
	switch {
	case o.Type == op.AlertChanged && c.flag(r.isNews):
		c.head(o)
		c.news(o)
	case o.Type == op.CircularVouched && c.vouched(o):
	case o.Type == op.NoticeSent && c.warning(o, r.InFull):
	default:
		c.head(o)
		c.payload(o)
	}
	c.id(&o.ID)
}

func (c *coder) opType(t *op.Type) {
	escape := uint64(len(usualTypes))
	if i := c.bits(min(uint64(slices.Index(usualTypes, *t)), escape), 3); i < escape {
		*t = usualTypes[i]
	} else {
		*t = op.Type(c.number(uint64(*t)))
	}
}

// numbers codes an op's audience. The next op for the same sites mostly has the next numbers.
func (c *coder) numbers(r *Record, o *op.Op) {
	var step int64
	if len(o.Audience) > 0 && len(c.audience) > 0 {
		step = int64(o.Audience[0].Seq - c.audience[0].Seq)
	}
	switch {
	case len(c.audience) > 0 && c.flag(slices.Equal(o.Audience, shifted(c.audience, step))):
		o.Audience = shifted(c.audience, c.signed(step))
	case r.Dest != 0 && r.Signature == nil:
		o.Audience = []op.Sequence{{Site: r.Dest, Seq: c.number(o.SequenceAt(r.Dest))}}
	default:
		c.list(&o.Audience)
	}
	c.audience = o.Audience
}

func shifted(audience []op.Sequence, step int64) []op.Sequence {
	all := slices.Clone(audience)
	for i := range all {
		all[i].Seq += uint64(step)
	}
	return all
}

// list codes sorted sites by their gaps, and their numbers as distances from the lowest.
func (c *coder) list(audience *[]op.Sequence) {
	all := make([]op.Sequence, c.count(len(*audience), op.MaxAudience))
	if copy(all, *audience); len(all) == 0 {
		c.Bad = true
		return
	}
	bySeq := func(a, b op.Sequence) int { return cmp.Compare(a.Seq, b.Seq) }
	lowest := c.number(slices.MinFunc(all, bySeq).Seq)
	width := c.count(bits.Len64(slices.MaxFunc(all, bySeq).Seq-lowest), 64)
	var next fusion.Site
	inARow := c.flag(int(all[len(all)-1].Site-all[0].Site) == len(all)-1)
	for i := range all {
		x := &all[i]
		if i > 0 && inARow {
			x.Site = next
		} else {
			x.Site = next + fusion.Site(c.number(uint64(x.Site-next)))
		}
		x.Seq, next = lowest+c.bits(x.Seq-lowest, width), x.Site+1
	}
	*audience = all
}

// id codes an ID that may be zero. That of an order's message is computed from the order's, which its op repeats.
func (c *coder) id(id *fusion.ID) {
	if c.flag(id.IsZero()) {
		return
	}
	sent := *id
	order := slices.IndexFunc(c.orders, func(x fusion.ID) bool { return state.OrderMessageID(x) == *id })
	if order >= 0 {
		sent = c.orders[order]
	}
	ofOrder := c.flag(order >= 0)
	if *id = c.wholeID(sent); ofOrder {
		*id = state.OrderMessageID(*id)
	}
}

// wholeID codes an ID, which later fields and the values can then refer to. Of a fusion.DatedID only the random half
// is sent, and how its time differs from the first op's.
func (c *coder) wholeID(id fusion.ID) fusion.ID {
	if i := slices.Index(c.known, any(id)); len(c.known) > 0 && c.flag(i >= 0) {
		if i = c.count(i, len(c.known)-1); c.Bad {
			return id
		}
		return c.known[i].(fusion.ID)
	}
	if random, seconds, dated := id.Dated(); c.flag(dated) {
		c.octets(random[:])
		id = fusion.DatedID(random, c.at/1000+c.signed(seconds-c.at/1000))
	} else {
		c.octets(id[:])
	}
	c.known = append(c.known, id)
	return id
}

// maxSubjects limits the IDs that are taken out of one payload.
const maxSubjects = 4

// payload codes an op's payload. The dated IDs among its fields, such as its alert's, are coded here first.
func (c *coder) payload(o *op.Op) {
	if (o.Type == op.MessageSent && c.message(o)) || (o.Type == op.MailSent && c.mail(o)) {
		return
	}
	var fields map[int]cbor.RawMessage
	var subjects []fusion.ID
	_ = cbor.Unmarshal(o.Payload, &fields) // a payload of another form has none
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		var b []byte
		if cbor.Unmarshal(fields[key], &b) != nil || len(b) != len(fusion.ID{}) || len(subjects) == maxSubjects {
			continue
		}
		if _, _, dated := fusion.ID(b).Dated(); dated && !slices.Contains(c.known, any(fusion.ID(b))) {
			subjects = append(subjects, fusion.ID(b))
		}
	}
	all := make([]fusion.ID, c.count(len(subjects), maxSubjects))
	copy(all, subjects)
	for _, id := range all {
		c.wholeID(id)
	}
	c.value(&o.Payload)
}

func ordersIn(records []Record) (orders []fusion.ID) {
	for _, r := range records {
		var x struct {
			ID fusion.ID `cbor:"1,keyasint"`
		}
		if o, isOp := r.Content.(*op.Op); isOp && o.Type == op.OrderChanged && command.UnmarshalLoose(o.Payload, &x) == nil {
			orders = append(orders, x.ID)
		}
	}
	return orders
}

// head codes the fields between an op's ID and its payload.
func (c *coder) head(o *op.Op) {
	o.Precedence = uint8(c.bits(uint64(o.Precedence), 3))
	c.time(&o.At)
	stamp := uint64(clock.At(o.At))
	o.HLC = stamp + uint64(c.signed(int64(o.HLC-stamp)))
	c.optional(&o.Lifetime, o.Lifetime != 0)
	c.user(&o.By)
	if c.flag(o.Version == 1 && o.Flags == 0 && o.Exercise == "") {
		o.Version = 1
		return
	}
	o.Version, o.Flags = uint8(c.number(uint64(o.Version))), op.Flags(c.number(uint64(o.Flags)))
	c.value(&o.Exercise)
}

// time codes the first time in full, so that the receiver's clock doesn't matter, and later ones from that.
func (c *coder) time(at *int64) {
	switch {
	case c.at != 0:
		*at = c.at + c.signed(*at-c.at)
	case c.flag(*at>>timeBits == 0):
		*at = int64(c.bits(uint64(*at), timeBits))
	default:
		*at = int64(c.bits(uint64(*at), 64))
	}
	c.at = cmp.Or(c.at, *at)
}
