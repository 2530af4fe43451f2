package setup

import (
	"errors"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
)

func TestARenumberedRehearsalHasItsNewNumberAndStaysARehearsal(t *testing.T) {
	t.Parallel()
	file := writeConfig(t, "data: "+t.TempDir()+"/data\n")
	_, setupErr := runSetup(t, file, "", "-number", "7", "-name", "县")
	c, err := config.Load(file)
	if err = errors.Join(setupErr, err, datadir.New(c, nil).MarkRehearsal(c.Site)); err != nil {
		t.Fatal(err)
	}
	_, setupErr = runSetup(t, file, "", "-number", "8")
	c, err = config.Load(file)
	d := datadir.New(c, nil)
	isRehearsal, markErr := d.IsRehearsal()
	if err = errors.Join(setupErr, err, markErr); err != nil || !isRehearsal || d.RehearsedSite().Number != 8 {
		t.Errorf("the copy is of %v, and a rehearsal: %t; %v", d.RehearsedSite(), isRehearsal, err)
	}
}
