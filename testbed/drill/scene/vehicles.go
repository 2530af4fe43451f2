package scene

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/internet"
)

const firstVehicle, secondVehicle fusion.Site = 5, 6

// playVehicles sends two command vehicles out of the county's reach. A stranger on their mesh claims the second
// one's number.
func playVehicles(ctx context.Context, d *harness.Drill) error {
	a, err := startApart(ctx, d, "vehicles", "")
	if err != nil {
		return err
	}
	one, err1 := a.join(ctx, firstVehicle)
	other, err2 := a.join(ctx, secondVehicle)
	stranger, err3 := a.start(ctx, secondVehicle, "")
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	if _, err := stranger.Command(ctx, "site place 331125"); err != nil {
		return err
	}
	cut := one.Site().Cut
	if err := errors.Join(harness.Pause(ctx, 5*time.Second), cut(ctx, one, a.county), cut(ctx, other, a.county), cut(ctx, one, other),
		one.JoinMesh(ctx), stranger.JoinMesh(ctx), harness.Pause(ctx, 12*time.Second)); err != nil {
		return err
	}
	known, err := federation.States(ctx, stranger)
	linked := len(known) > 0 || isLinked(ctx, one, secondVehicle, internet.Name)
	d.Check("a stranger's announcement links something", "false", fmt.Sprint(linked), !linked)
	if err := errors.Join(err, other.JoinMesh(ctx)); err != nil {
		return err
	}
	took, err := await(ctx, "the vehicles' link", func() bool { return isLinked(ctx, one, secondVehicle, internet.Name) })
	d.AtMost("vehicles_linked_s", took.Seconds(), 10)
	return err
}
