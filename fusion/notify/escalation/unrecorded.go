package escalation

// Unrecorded holds the alarms that weren't recorded when their Alarms stopped.
type Unrecorded struct{ alarms []alarm }

// Unrecorded returns the alarms for the Alarms that follow these in the same process. Run must have returned.
func (a *Alarms) Unrecorded() Unrecorded {
	a.mu.Lock()
	defer a.mu.Unlock()
	return Unrecorded{a.left}
}

// Resume raises earlier alarms again, with their times and IDs.
func (a *Alarms) Resume(u Unrecorded) {
	for _, x := range u.alarms {
		a.add(x.key, x)
	}
}

func (a *Alarms) leave(x alarm) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.left = append(a.left, x)
}
