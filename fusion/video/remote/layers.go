package remote

import "github.com/guantong-net/guantong/fusion/video"

// Another node gets each layer that somebody there wants, all in one stream, and its switch chooses for each
// viewer. Another site gets only one layer, the largest that fits. DESIGN.md gives the reasons.

// layerWant says what is wanted of one layer.
type layerWant struct {
	// The highest limit among the viewers, in bit/s; 0: nobody watches it.
	Rate uint64 `cbor:"1,keyasint,omitempty"`
	Keys uint32 `cbor:"2,keyasint,omitempty"` // number of requests for a key frame so far
}

// layerWants covers all layers of a source.
type layerWants [video.MaxLayers]layerWant

// differs reports whether a change of a rate is large enough to be reported.
func differs(was, now uint64) bool {
	return (was == 0) != (now == 0) || now < was*7/8 || now > was*9/8
}

// pictureKind returns the kind of a datagram with pictures of a layer. continued says that its first packet
// continues one from the datagram before.
func pictureKind(layer uint8, continued bool) byte {
	kind := byte(kindPicture)
	if layer > 0 {
		kind = kindLarger + 2*(layer-1)
	}
	if continued {
		kind++
	}
	return kind
}

// parsePictureKind reads the kind of a datagram. is tells whether it contains pictures.
func parsePictureKind(kind byte) (layer uint8, continued, is bool) {
	switch {
	case kind == kindPicture || kind == kindContinued:
		return 0, kind == kindContinued, true
	case kind >= kindLarger && kind < kindLarger+2*(video.MaxLayers-1):
		return (kind-kindLarger)/2 + 1, (kind-kindLarger)%2 == 1, true
	}
	return 0, false, false
}

// watch starts to send, with a limit in bit/s.
func (o *outbound) watch(limit uint64, w *streamRequest) (err error) {
	if o.perLayer {
		err = o.adjust(&streamRequest{}, w)
	} else {
		o.views[0], err = o.peer.exchange.cfg.Switch.WatchWithin(o.id, o, limit, w.MaxLayer)
	}
	if err == nil {
		o.views[0].Listen(w.Sound)
	}
	return err
}

// adjust starts and updates the views of the wanted layers. It begins with the largest, so that viewers don't
// get a smaller one for a moment. The smallest layer always has a view, which also gets the sound.
func (o *outbound) adjust(was, now *streamRequest) error {
	for l := len(o.views) - 1; l >= 0; l-- {
		v, before, after := o.views[l], was.Layers[l], now.Layers[l]
		if v == nil {
			if after.Rate == 0 && l > 0 {
				continue
			}
			v, err := o.peer.exchange.cfg.Switch.WatchLayer(o.id, o, uint8(l), after.Rate, now.MaxLayer)
			if err != nil {
				return err
			}
			o.views[l] = v
			continue
		}
		if now.MaxLayer != was.MaxLayer {
			v.Most(now.MaxLayer)
		}
		if after.Rate != before.Rate {
			v.Limit(after.Rate)
		}
		if after.Keys != before.Keys {
			v.KeyFrame()
		}
	}
	return nil
}

// changed applies a change of what a neighbour wants. p.controlMu is held.
func (o *outbound) changed(was, now *streamRequest) {
	v := o.views[0]
	if v == nil {
		return
	}
	if o.perLayer {
		if err := o.adjust(was, now); err != nil {
			o.refuse(err)
			return
		}
	} else {
		if now.MaxLayer != was.MaxLayer {
			v.Most(now.MaxLayer)
		}
		if now.Keys != was.Keys {
			v.KeyFrame()
		}
	}
	if now.Stills != was.Stills {
		v.Still()
	}
	if now.Sound != was.Sound {
		v.Listen(now.Sound)
	}
}

// closeViews ends all views.
func (o *outbound) closeViews() {
	for _, v := range o.views {
		if v != nil {
			v.Close()
		}
	}
}
