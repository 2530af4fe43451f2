package state

import "github.com/guantong-net/guantong/fusion/relay/op"

// WordsIn returns the text and the place of a terminal's message or alert. For any other op it returns nothing.
func WordsIn(o *op.Op) (words Alert, isAlert bool) {
	switch o.Type {
	case op.AlertChanged:
		if x, err := opPayload[alertOp](o); err == nil {
			return Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended(), true
		}
	case op.MessageSent:
		if x, err := opPayload[messageOp](o); err == nil {
			return Alert{Text: x.Text}.Mended(), false
		}
	}
	return Alert{}, false
}
