package county

import (
	"context"
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
)

// drive has a team go up and down the coast road at some 60 km/h, until ctx ends.
func drive(ctx context.Context, team []*person) {
	const oneWay = 10 * time.Minute
	road, began := terrain.CoastRoad(), time.Now().Add(-oneWay/3)
	for range jobs.NowAndEvery(ctx, 10*time.Second) {
		share := 1 - math.Abs(1-math.Mod(float64(time.Since(began))/float64(oneWay), 2))
		for _, p := range team {
			_, _ = p.phone.client.PutFix(ctx, fixAt(p.unit, road.At(share))) // the next one replaces a lost one
		}
	}
}
