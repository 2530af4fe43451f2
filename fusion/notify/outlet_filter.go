package notify

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/warning"
)

// Filter says in the configuration file which warnings an outlet gets.
type Filter struct {
	Lowest   string `yaml:"lowest"`   // the least severe colour; empty: all, also those without a colour
	Internal bool   `yaml:"internal"` // also warnings that aren't meant for the public
}

func (f Filter) lowest() warning.Colour {
	for c := warning.Red; c <= warning.Blue; c++ {
		if c.String() == f.Lowest {
			return c
		}
	}
	return warning.NoColour
}

// Check reports a colour that doesn't exist.
func (f Filter) Check() error {
	if f.Lowest != "" && f.lowest() == warning.NoColour {
		return fmt.Errorf("lowest: %q is not red, orange, yellow or blue", f.Lowest)
	}
	return nil
}

// Takes implements that method of Outlet. The end of a warning passes whatever its colour, since it
// often names none.
func (f Filter) Takes(w warning.Warning, _ string) bool {
	if w.Scope != warning.Public && !f.Internal {
		return false
	}
	return f.Lowest == "" || w.Lifts() || slices.ContainsFunc(w.Parts, f.Severe)
}

// Severe reports whether a part of a warning has the lowest colour or a more severe one.
func (f Filter) Severe(p warning.Part) bool {
	// A smaller colour is more severe: red is level I.
	return f.Lowest == "" || (p.Colour != warning.NoColour && p.Colour <= f.lowest())
}
