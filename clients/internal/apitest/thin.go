package apitest

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ThinLinks implements api.ThinLinks. The zero value has only fast links.
type ThinLinks struct {
	Items func() []wire.ThinItem
	Ways  func(state.Message) []wire.ThinWay
	// WaysOf answers for an order or a warning.
	WaysOf func([]command.Command) ([]wire.ThinWay, error)
}

// Line implements api.ThinLinks.
func (t ThinLinks) Line(context.Context) wire.ThinLine {
	if t.Items == nil {
		return wire.ThinLine{Items: []wire.ThinItem{}}
	}
	return wire.ThinLine{Items: t.Items()}
}

// Preview implements api.ThinLinks.
func (t ThinLinks) Preview(_ context.Context, m state.Message) ([]wire.ThinWay, error) {
	if t.Ways == nil {
		return nil, nil
	}
	return t.Ways(m), nil
}

// PreviewCommands implements api.ThinLinks.
func (t ThinLinks) PreviewCommands(_ context.Context, commands []command.Command) ([]wire.ThinWay, error) {
	if t.WaysOf == nil {
		return nil, nil
	}
	return t.WaysOf(commands)
}

// Stages implements api.ThinLinks.
func (ThinLinks) Stages(context.Context) map[delivery.Letter]delivery.Stage { return nil }

// showSketch shows a sketch as it is.
func showSketch(_ context.Context, mediaType string, sketch []byte) ([]byte, string, error) {
	return sketch, mediaType, nil
}
