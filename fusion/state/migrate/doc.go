// Package migrate brings the record of a release before the previous one up to date.
//
// A raise of the cluster version adds what the old program didn't keep. Before that, the rest of the old log is
// applied by today's rules, bent so that what was acknowledged stays so. Both happen in ordinary commands, so a
// migration that is cut short goes on at the next start.
package migrate
