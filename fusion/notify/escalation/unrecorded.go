package escalation

// Unrecorded holds the alarms that weren't recorded when their Alarms stopped.
type Unrecorded struct{ alarms []alarm }

// Unrecorded returns the alarms to pass to Resume of the next Alarms in this process. Run must have returned.
func (a *Alarms) Unrecorded() Unrecorded {
	a.mu.Lock()
	defer a.mu.Unlock()
	return Unrecorded{a.unrecorded}
}

// Resume raises earlier alarms again, with their times and IDs.
func (a *Alarms) Resume(u Unrecorded) {
	for _, x := range u.alarms {
		a.add(x.key, x)
	}
}

func (a *Alarms) addUnrecorded(x alarm) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unrecorded = append(a.unrecorded, x)
}
