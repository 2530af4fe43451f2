// Package jobs runs the jobs of a server, and knows when they are done.
//
// Group counts running jobs, so that a server's Run returns only when all of them are done. Servers whose handlers
// are called by a library (SIP, HTTP) run each handler in Group.Do. RunStages runs the parts of a server, and
// stops them in order. Accept takes connections, Backoff connects again after a failure, Watchers holds subscribers,
// and Backlog queues work without losing a sender.
//
// A township runs on a battery, and each wake-up costs more than the work that follows. So a job waits for an event
// (EveryOrPoked), or ticks only while it has work (WhileBusy). Every and Ticker tick together, on one pulse.
package jobs
