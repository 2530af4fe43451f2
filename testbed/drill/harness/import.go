package harness

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
)

// Import imports an address list, as an administrator would.
func Import(ctx context.Context, admin *sdk.Client, name string, list io.Reader) (wire.Import, error) {
	job, err := admin.BeginImport(ctx, name, list)
	awaitState := func(want string) error {
		return Poll(ctx, 200*time.Millisecond, func() (_ bool, err error) {
			job, err = admin.GetImport(ctx, job.ID)
			if err == nil && (job.Errors > 0 || job.Error != "" || job.State == "stopped") {
				rows, _ := admin.ImportRows(ctx, job.ID, true) // only for the error text
				err = fmt.Errorf("the import has failed: %+v, %+v", job, rows[:min(len(rows), 3)])
			}
			return job.State == want, err
		})
	}
	if err == nil {
		err = awaitState("checked")
	}
	if err == nil {
		_, err = admin.StartImport(ctx, job.ID)
	}
	if err == nil {
		err = awaitState("done")
	}
	return job, err
}
