package remote

import "github.com/guantong-net/guantong/fusion/video"

// A layer is one of the sizes in which a source sends its pictures; layer 0 is the smallest.
// Another node gets each layer that somebody there wants, all in one stream, and its switch chooses for each
// viewer. Another site gets only one layer, the largest that fits. DESIGN.md gives the reasons.

// layerRequest is what the receiving node asks for in one layer of a source.
type layerRequest struct {
	// The highest limit among the viewers, in bit/s; 0: nobody watches it.
	Rate uint64 `cbor:"1,keyasint,omitempty"`
	Keys uint32 `cbor:"2,keyasint,omitempty"` // number of requests for a key frame so far
}

// layerRequests covers all layers of a source.
type layerRequests [video.MaxLayers]layerRequest

// rateChanged reports whether a change of a rate is large enough to be reported.
func rateChanged(old, updated uint64) bool {
	return (old == 0) != (updated == 0) || updated < old*7/8 || updated > old*9/8
}

// pictureKind returns the kind of a datagram with pictures of a layer. Each layer has two consecutive kinds;
// the second is for a datagram whose first packet is continued from the previous datagram.
func pictureKind(layer uint8, continued bool) byte {
	kind := byte(kindPicture)
	if layer > 0 {
		kind = kindUpperLayers + 2*(layer-1)
	}
	if continued {
		kind++
	}
	return kind
}

// parsePictureKind is the inverse of pictureKind.
func parsePictureKind(kind byte) (layer uint8, continued, isPicture bool) {
	switch {
	case kind == kindPicture || kind == kindContinued:
		return 0, kind == kindContinued, true
	case kind >= kindUpperLayers && kind < kindUpperLayers+2*(video.MaxLayers-1):
		return (kind-kindUpperLayers)/2 + 1, (kind-kindUpperLayers)%2 == 1, true
	}
	return 0, false, false
}

// watch opens the stream's views at our switch. limit is in bit/s; per-layer streams ignore it.
func (o *outbound) watch(limit uint64, request *streamRequest) (err error) {
	if o.perLayer {
		err = o.updateLayerViews(&streamRequest{}, request)
	} else {
		o.views[0], err = o.peer.exchange.cfg.Switch.WatchWithin(o.sourceID, o, limit, request.MaxLayer)
	}
	if err == nil {
		o.views[0].Listen(request.Sound)
	}
	return err
}

// updateLayerViews starts and updates the views of the wanted layers. It begins with the largest, so that
// viewers don't get a smaller one for a moment. The smallest always has a view, which also gets the sound.
func (o *outbound) updateLayerViews(old, updated *streamRequest) error {
	for l := len(o.views) - 1; l >= 0; l-- {
		v, before, after := o.views[l], old.Layers[l], updated.Layers[l]
		if v == nil {
			if after.Rate == 0 && l > 0 {
				continue
			}
			v, err := o.peer.exchange.cfg.Switch.WatchLayer(o.sourceID, o, uint8(l), after.Rate, updated.MaxLayer)
			if err != nil {
				return err
			}
			o.views[l] = v
			continue
		}
		if updated.MaxLayer != old.MaxLayer {
			v.Most(updated.MaxLayer)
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

// applyRequest updates the views after the neighbour has changed its request. peer.controlMu is held.
func (o *outbound) applyRequest(old, updated *streamRequest) {
	v := o.views[0]
	if v == nil {
		return // the stream was refused
	}
	if o.perLayer {
		if err := o.updateLayerViews(old, updated); err != nil {
			o.refuse(err)
			return
		}
	} else {
		if updated.MaxLayer != old.MaxLayer {
			v.Most(updated.MaxLayer)
		}
		if updated.Keys != old.Keys {
			v.KeyFrame()
		}
	}
	if updated.Stills != old.Stills {
		v.Still() // Stills counts the requests for a still picture
	}
	if updated.Sound != old.Sound {
		v.Listen(updated.Sound)
	}
}

// closeViews ends all views.
func (o *outbound) closeViews() {
	for _, v := range o.views {
		if v != nil {
			v.Release()
		}
	}
}
