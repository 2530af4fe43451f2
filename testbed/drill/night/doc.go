// Package night is the drill that checks the server's claims of delivery. A city, a county and two townships
// go through a night of calls for help, messages, orders, warnings, reports and plans, while ordinary things
// go wrong. A witness at each device notes what really arrived there, and Judge compares that with what the
// API and the pages claimed. A claim is "green" if it shows something as delivered or confirmed.
//
// Run plays one night, and RunReview also plays it again from its timeline.
// DESIGN.md has the rules, and says how to add a feature.
//
// Only tests and the drills may import it.
package night
