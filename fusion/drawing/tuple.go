package drawing

import "strconv"

// tuple reads the coordinates in KML: "120.7,28.4,0 120.8,28.5,0", also with blanks after the commas.
type tuple struct {
	at      [2]float64
	n       int      // numbers so far
	comma   bool     // a comma has followed the last number
	number  [32]byte // the text of the number being read
	digits  int      // its length
	invalid bool
}

// read reads a piece of text. Pieces end at blanks.
func (t *tuple) read(text []byte, point func(x, y float64) error) error {
	for _, c := range text {
		switch {
		case c == ',':
			t.endNumber()
			t.comma = true
		case c <= ' ':
			t.endNumber()
		default:
			beginsNextPoint := t.digits == 0 && t.n > 0 && !t.comma
			if beginsNextPoint {
				if err := t.end(point); err != nil {
					return err
				}
			}
			if t.digits < len(t.number) {
				t.number[t.digits] = c
				t.digits++
			}
		}
	}
	t.endNumber()
	return nil
}

func (t *tuple) endNumber() {
	if t.digits == 0 {
		return
	}
	v, err := strconv.ParseFloat(string(t.number[:t.digits]), 64)
	t.invalid = t.invalid || err != nil
	if t.n < len(t.at) {
		t.at[t.n] = v
	}
	t.n++
	t.digits, t.comma = 0, false
}

// end reports the last point.
func (t *tuple) end(point func(x, y float64) error) error {
	n, at, invalid := t.n, t.at, t.invalid
	*t = tuple{}
	if n == 0 {
		return nil
	}
	if n < 2 || invalid {
		at = [2]float64{} // counts as an unknown position
	}
	return point(at[0], at[1])
}
