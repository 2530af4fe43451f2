package floor

// DenyCause says why a request was denied (TS 24.380 §8.2.6.2).
type DenyCause uint8

// The causes of a denial.
const (
	AnotherHasPermission DenyCause = 1 // another participant talks, and there is no queue
	InternalError        DenyCause = 2 // the request has no valid burst ID
	OnlyOneParticipant   DenyCause = 3
	RetryAfter           DenyCause = 4 // after a revocation, see Output.Retry
	ReceiveOnly          DenyCause = 5 // no right to talk here
	NoResources          DenyCause = 6
	QueueFull            DenyCause = 7
	DenyOther            DenyCause = 255 // a break-in by a non-dispatcher, or the call is ending
)

// RevokeCause says why the floor was revoked (TS 24.380 §8.2.10.2).
type RevokeCause uint8

// The causes of a revocation.
const (
	OnlyOneClient    RevokeCause = 1
	BurstTooLong     RevokeCause = 2
	NoPermission     RevokeCause = 3 // sent without permission, or lost the right to talk
	BurstPreempted   RevokeCause = 4
	NoResourcesLeft  RevokeCause = 6
	RevokedByAnother RevokeCause = 7 // a dispatcher's force-clear (since Release 19)
	// Not in the standard: another site granted the floor at the same time, and its talker stays.
	OtherSite   RevokeCause = 254
	RevokeOther RevokeCause = 255 // nothing was heard from the talker
)

// EndCause says why a burst ended. It is stored with the burst.
type EndCause uint8

// The ends of a burst.
const (
	Released   EndCause = iota + 1 // the talker let go
	TooLong                        // the talk limit
	Preempted                      // by somebody more urgent
	Forced                         // a dispatcher's force-clear (强拆)
	Withdrawn                      // the right to talk was withdrawn
	Silent                         // no packet for too long
	Left                           // the talker left
	CallEnded                      // the whole call ended
	Superseded                     // two bursts were granted at once, and the other one won
	// Like Superseded, but the winner is at another site, which didn't hear the rest of this burst.
	Outranked
	LinkLost // the link to the talker's site was lost
)
