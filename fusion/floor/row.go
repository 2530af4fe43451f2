package floor

// The machine runs from a table: state × input → guard, actions, next state. Of the rows for a state and an
// input, the first whose guard holds is taken. The last one has no guard, so there is always one.

// row is one line of the table.
type row struct {
	in     []State
	on     []Kind
	when   guard // the zero guard is always true
	do     []action
	to     State
	stays  bool   // the state doesn't change
	clause string // of TS 24.380; "ours": not in the standard, see DESIGN.md
	never  bool   // can't happen, such as a timer that doesn't run in that state
}

// guard is a condition, and its name in the printed table.
type guard struct {
	name  string
	holds func(*Machine) bool
}

// action is something to do, its name in the printed table, and the outputs that it may give.
type action struct {
	name    string
	outputs []Type
	do      func(*Machine)
}

// index finds the rows of a state and an input.
type index [numStates][numKinds][]*row

func newIndex(rows []row) *index {
	ix := &index{}
	for i := range rows {
		for _, s := range rows[i].in {
			for _, k := range rows[i].on {
				ix[s][k] = append(ix[s][k], &rows[i])
			}
		}
	}
	return ix
}

// find gives the row to take. It is nil only if a row is missing; a test proves that none is.
func (ix *index) find(m *Machine, s State, k Kind) *row {
	for _, r := range ix[s][k] {
		if r.when.holds == nil || r.when.holds(m) {
			return r
		}
	}
	return nil
}
