package queue

import "github.com/guantong-net/guantong/fusion/bearer"

// bundle converts a frame for a link of whole bundles. Such links carry only transfers and their answers.
func (f *frame) bundle() bearer.Bundle {
	b := bearer.Bundle{Transfer: f.transfer, Data: f.data}
	switch {
	case f.kind == takenFrame:
		b.Answer = bearer.Taken
	case f.kind == refusedFrame && f.later:
		b.Answer = bearer.Later
	case f.kind == refusedFrame:
		b.Answer = bearer.Refused
	}
	return b
}

// frameOf is the reverse of frame.bundle.
func frameOf(b bearer.Bundle) frame {
	switch b.Answer {
	case bearer.NoAnswer:
		return frame{kind: dataFrame, transfer: b.Transfer, first: true, digest: digestOf(b.Data), total: uint64(len(b.Data)), data: b.Data}
	case bearer.Taken:
		return frame{kind: takenFrame, transfer: b.Transfer}
	}
	return frame{kind: refusedFrame, transfer: b.Transfer, later: b.Answer == bearer.Later}
}
