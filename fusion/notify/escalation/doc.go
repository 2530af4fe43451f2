// Package escalation escalates an emergency alert that nobody takes. After 15 s every console sounds, after 30
// s the duty phones ring, and after 60 s the parent site is called. That site does the same, so the alert
// climbs from county to city to province.
//
// If the parent site doesn't confirm the alert within 15 s, the site above it is called. If it confirms, but
// nothing is heard of the next step for two minutes, the calling site continues by itself, since the other
// one may be cut off.
//
// Each stage is recorded (AlertEscalate), so a new leader continues where the last one stopped. The calls are
// made before the stage is recorded: after a crash in between, telephones ring twice instead of never.
// The record decides whom a stage calls. The clock and all actions are passed in.
//
// Package queue raises alerts for pleas, reports and texts that wait. They begin at the duty phones.
//
// DutyRinger calls the duty phones until every due alert is taken. Alarms turns the alarms of devices, such as a
// radio's red key, into alerts, and tries until they are recorded.
package escalation
