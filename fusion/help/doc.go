// Package help has the rule that every way in asks first: may this be a call for help?
//
// A gateway or a handler asks before it refuses or drops anything: for a switch that is off, a log-in that has ended,
// a method that it doesn't serve, or a full disk. An emergency key always may be one, and so may words of distress.
// The Gate then raises an alert, which says that its sender isn't verified. The sender still gets the refusal, and no
// rights.
//
// The caller needs some tie to this site: a secret that was once valid, a known address, or our radio channel.
// Otherwise anybody on the internet could sound the duty room's alarm.
package help
