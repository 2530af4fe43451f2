package talk

import "github.com/guantong-net/guantong/fusion"

// viaApp is JoinOptions.Via of a Mumble app, which usually runs beside its person's page.
const viaApp = "mumble"

// countAppListeners counts the people who would hear the talker only by a Mumble app. Somebody who also listens in
// another way, such as a browser, is counted there.
func (r *room) countAppListeners(talker *seat) int {
	if r.appPeople == nil {
		r.appPeople = make(map[fusion.Number]bool)
	}
	people := r.appPeople
	clear(people)
	for _, s := range r.joined {
		if s.opt.Via == viaApp && s.canHear() {
			people[s.leg.Unit()] = true
		}
	}
	for _, s := range r.joined {
		if s == talker || (s.opt.Via != viaApp && !s.opt.Monitor && s.canHear()) {
			delete(people, s.leg.Unit())
		}
	}
	return len(people)
}
