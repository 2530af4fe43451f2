package roster

import "testing"

func TestACellThatMayHoldTwoNamesIsPointedOut(t *testing.T) {
	for cell, want := range map[string]Naming{"叶七（已调离）叶八": UnclearNames, "叶七(兼)、叶八": UnclearNames, "叶七（兼）": OneName} {
		x := &Person{}
		x.Cells[Name] = cell
		if got := x.split()[0].Naming; got != want {
			t.Errorf("%s: naming %d, want %d", cell, got, want)
		}
	}
}
