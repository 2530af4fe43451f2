package floor

import "slices"

// The transitions of a floor (TS 24.380 §6.3.4) and what each participant is told (§6.3.5). Machine.fire runs
// them. A guard is about the input's seat, unless its name says otherwise.

// A row reads: in one of these states, on one of these inputs, when the guard holds, do the actions and go to
// the next state. The first matching row is taken, so their order matters. step.go has the guards and actions.

// The states: StartStop has no participants; Idle and Taken have a free and a granted floor; in PendingRevoke
// the talker was told to stop but is still heard; in Releasing the call has ended; in Initialising a new arbiter
// waits for the nodes' reports. A position is a place in the queue, and stays means that the state is unchanged.

const (
	startStopClause = "6.3.4.2"
	ignored         = "6.3.4.1" // no procedure: the input is ignored
	ours            = "ours"    // not in the standard, see DESIGN.md
)

type (
	in = []State
	on = []Kind
	do = []action
)

var requests = on{Request, BreakIn, EmergencyRaise}

func table() []row {
	return slices.Concat(joinRows(), leaveRows(), requestRows(), releaseRows(), mediaRows(), controlRows(), takeoverRows(), timerRows(), impossibleRows())
}

func joinRows() []row {
	return []row{
		{in: in{StartStop}, on: on{Join}, do: do{addLeg, replyIdle}, to: Idle, clause: "6.3.4.2.2"},
		{in: in{Idle}, on: on{Join}, do: do{addLeg, replyIdle}, stays: true, clause: "6.3.5.2.2"},
		{in: in{Taken, PendingRevoke}, on: on{Join}, do: do{addLeg, replyTaken}, stays: true, clause: "6.3.5.2.2"},
		{in: in{Initialising}, on: on{Join}, do: do{addLeg}, stays: true, clause: "6.3.5.10"},
		{in: in{Releasing}, on: on{Join}, stays: true, clause: ignored},
	}
}

func leaveRows() []row {
	return []row{
		{in: in{Idle, Initialising, Releasing}, on: on{Leave}, when: lastToLeave, do: do{unseat, reset}, to: StartStop, clause: "6.3.4.7"},
		{in: in{Idle, Initialising}, on: on{Leave}, when: endsCall, do: do{unseat, endCall}, to: Releasing, clause: "6.3.4.6"},
		{in: in{Idle, Releasing}, on: on{Leave}, do: do{unseat}, stays: true, clause: "6.3.5.8"},

		{in: in{Taken, PendingRevoke}, on: on{Leave}, when: talkerIsLast,
			do: do{end(Left), unseat, reset}, to: StartStop, clause: "6.3.4.7"},
		{in: in{Taken, PendingRevoke}, on: on{Leave}, when: talkerEndsCall,
			do: do{end(Left), unseat, endCall}, to: Releasing, clause: "6.3.4.6"},
		{in: in{Taken, PendingRevoke}, on: on{Leave}, when: talkerWithNext,
			do: do{end(Left), unseat, grantNext, tellPositions}, to: Taken, clause: "6.3.4.4.11"},
		{in: in{Taken, PendingRevoke}, on: on{Leave}, when: fromTalker, do: do{end(Left), unseat, allIdle}, to: Idle, clause: "6.3.4.4.11"},
		{in: in{Taken, PendingRevoke}, on: on{Leave}, when: endsCall,
			do: do{unseat, end(CallEnded), endCall}, to: Releasing, clause: "6.3.4.6"},
		{in: in{Taken, PendingRevoke, Initialising}, on: on{Leave}, do: do{unseat, tellPositions}, stays: true, clause: "6.3.5.8"},
	}
}

// requestRows answers Floor Request and similar inputs: break-in, and an emergency with a burst ID.
func requestRows() []row {
	open := in{Idle, Taken, PendingRevoke, Initialising}
	return []row{
		{in: in{Taken}, on: requests, when: resumes, do: do{end(Left), grant, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken}, on: requests, when: newBurst, do: do{end(Released), grant}, to: Taken, clause: ours},
		{in: in{Taken}, on: requests, when: newBurstWithNext,
			do: do{end(Released), enqueue, grantNext, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken}, on: requests, when: isTalker, do: do{regrant}, stays: true, clause: "6.3.4.4.8"},
		{in: in{PendingRevoke}, on: requests, when: newEmergencyBurst,
			do: do{endRevoked, grant, tellPositions}, to: Taken, clause: ours},
		{in: in{PendingRevoke}, on: requests, when: talkerEmergency,
			do: do{undoRevoke, regrant, tellPositions}, to: Taken, clause: ours},
		{in: in{PendingRevoke}, on: requests, when: isTalker, do: do{deny(RetryAfter)}, stays: true, clause: "6.3.5.6"},

		{in: in{Initialising}, on: requests, when: resumesMissed, do: do{grant, tellPositions}, to: Taken, clause: ours},

		{in: open, on: on{Request, EmergencyRaise}, when: mayNotTalk, do: do{deny(ReceiveOnly)}, stays: true, clause: "6.3.5.4.4"},
		{in: open, on: on{BreakIn}, when: notDispatcher, do: do{deny(DenyOther)}, stays: true, clause: ours},
		{in: open, on: on{EmergencyRaise}, when: noBurst, do: do{noteEmergency}, stays: true, clause: ours},
		{in: open, on: on{Request, BreakIn}, when: noBurst, do: do{deny(InternalError)}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke, Initialising}, on: requests, when: dupBurst, do: do{deny(InternalError)}, stays: true, clause: ours},
		{in: open, on: on{Request}, when: tooSoon, do: do{deny(RetryAfter)}, stays: true, clause: "8.2.6.2"},

		{in: in{Idle}, on: on{Request, BreakIn}, when: alone, do: do{deny(OnlyOneParticipant)}, stays: true, clause: "6.3.4.3.3"},
		{in: in{Idle}, on: requests, do: do{grant}, to: Taken, clause: "6.3.4.3.3"},

		{in: in{Taken}, on: requests, when: preemptsAtOnce,
			do: do{revokeAtOnce(BurstPreempted, Preempted), grant, tellPositions}, to: Taken, clause: "6.3.4.4.7"},
		{in: in{PendingRevoke}, on: requests, when: firstEmergency,
			do: do{revokeAtOnce(BurstPreempted, Preempted), grant, tellPositions}, to: Taken, clause: "6.3.4.4.7"},
		{in: in{Taken, PendingRevoke}, on: requests, when: talksOnOtherLeg,
			do: do{deny(AnotherHasPermission)}, stays: true, clause: ours},
		{in: in{Initialising}, on: requests, when: isEmergency, do: do{grant, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Request}, when: duringBroadcast, do: do{deny(ReceiveOnly)}, stays: true, clause: "6.3.5.4.4"},
		{in: in{Taken}, on: on{Request, BreakIn}, when: preempting,
			do: do{enqueueFirst, revokeWithGrace(BurstPreempted, Preempted), tellPositions}, to: PendingRevoke, clause: "6.3.4.4.7"},

		{in: in{Taken, PendingRevoke}, on: requests, when: isQueued,
			do: do{enqueue, repeatPosition, tellPositions}, stays: true, clause: "6.3.5.4.4"},
		{in: in{Initialising}, on: on{Request, BreakIn}, when: isQueued,
			do: do{enqueue, repeatPosition, tellPositions}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: requests, when: displaces, do: do{displace, tellPositions}, stays: true, clause: ours},
		{in: in{Initialising}, on: on{Request, BreakIn}, when: displaces, do: do{displace, tellPositions}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Request, BreakIn}, when: noQueue,
			do: do{deny(AnotherHasPermission)}, stays: true, clause: "6.3.5.4.4"},
		{in: in{Initialising}, on: on{Request, BreakIn}, when: noQueue, do: do{deny(RetryAfter)}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke, Initialising}, on: on{Request, BreakIn}, when: queueFull,
			do: do{deny(QueueFull)}, stays: true, clause: "6.3.5.4.4"},
		{in: in{Taken, PendingRevoke}, on: requests, do: do{enqueue, tellPositions}, stays: true, clause: "6.3.5.4.4"},
		{in: in{Initialising}, on: on{Request, BreakIn}, do: do{enqueue, tellPositions}, stays: true, clause: ours},
		{in: in{Initialising}, on: on{EmergencyRaise}, stays: true, clause: ours, never: true},

		{in: in{Releasing}, on: requests, do: do{deny(DenyOther)}, stays: true, clause: "6.3.4.7"},
	}
}

func releaseRows() []row {
	return []row{
		{in: in{Taken}, on: on{Release}, when: releasesToNext,
			do: do{end(Released), grantNext, tellPositions}, to: Taken, clause: "6.3.4.4.6"},
		{in: in{Taken}, on: on{Release}, when: releases, do: do{end(Released), allIdle}, to: Idle, clause: "6.3.4.4.6"},
		{in: in{PendingRevoke}, on: on{Release}, when: releasesToNext,
			do: do{endRevoked, grantNext, tellPositions}, to: Taken, clause: "6.3.4.5.4"},
		{in: in{PendingRevoke}, on: on{Release}, when: releases, do: do{endRevoked, allIdle}, to: Idle, clause: "6.3.4.5.4"},
		{in: in{Taken, PendingRevoke}, on: on{Release}, when: withdrawsRequest,
			do: do{withdraw, replyTaken, tellPositions}, stays: true, clause: "6.3.5.4.5"},
		{in: in{Taken, PendingRevoke}, on: on{Release}, do: do{replyTaken}, stays: true, clause: "6.3.5.4.5"},
		{in: in{Idle}, on: on{Release}, do: do{replyIdle}, stays: true, clause: "6.3.5.3.7"},
		{in: in{Initialising}, on: on{Release}, when: withdrawsRequest,
			do: do{withdraw, replyIdle, tellPositions}, stays: true, clause: ours},
		{in: in{Initialising}, on: on{Release}, do: do{replyIdle}, stays: true, clause: ours},
		{in: in{Releasing}, on: on{Release}, stays: true, clause: ignored},

		{in: in{Taken, PendingRevoke, Initialising}, on: on{QueuePosition}, when: isQueued,
			do: do{repeatPosition, tellPositions}, stays: true, clause: "6.3.5.4.7"},
		{in: in{Idle, Taken, PendingRevoke, Initialising}, on: on{QueuePosition}, do: do{notQueued}, stays: true, clause: "6.3.5.4.7"},
		{in: in{Releasing}, on: on{QueuePosition}, stays: true, clause: ignored},
	}
}

func mediaRows() []row {
	return []row{
		{in: in{Taken}, on: on{Media}, when: fromTalker, do: do{notePacket}, stays: true, clause: "6.3.4.4.5"},
		{in: in{PendingRevoke}, on: on{Media}, when: fromTalker, do: do{restartT1}, stays: true, clause: "6.3.4.5.3"},
		{in: in{Idle, Taken, PendingRevoke, Releasing, Initialising}, on: on{Media}, when: inTail,
			do: do{forwardTail}, stays: true, clause: ours},
		{in: in{Idle, Taken, PendingRevoke, Releasing}, on: on{Media}, do: do{refusePacket}, stays: true, clause: "6.3.5.7"},
		{in: in{Initialising}, on: on{Media}, stays: true, clause: ours},
	}
}

// controlRows are for dispatchers' commands, changed rights, and the end of the call.
func controlRows() []row {
	return []row{
		{in: in{Taken, PendingRevoke}, on: on{ForceClear},
			do: do{cancelAll, revokeAtOnce(RevokedByAnother, Forced), allIdle}, to: Idle, clause: "6.3.4.4.16"},
		{in: in{Initialising}, on: on{ForceClear}, do: do{cancelAll}, stays: true, clause: ours},
		{in: in{StartStop, Idle, Releasing}, on: on{ForceClear}, stays: true, clause: ignored},

		{in: in{Taken, PendingRevoke}, on: on{EmergencyClear}, when: emergencyIsNext,
			do: do{revokeAtOnce(BurstPreempted, Preempted), grantNext, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken}, on: on{EmergencyClear}, when: nextPreempts,
			do: do{revokeWithGrace(BurstPreempted, Preempted), tellPositions}, to: PendingRevoke, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{EmergencyClear}, do: do{allTaken, tellPositions}, stays: true, clause: ours},
		{in: in{Initialising}, on: on{EmergencyClear}, do: do{tellPositions}, stays: true, clause: ours},
		{in: in{StartStop, Idle, Releasing}, on: on{EmergencyClear}, stays: true, clause: ours},

		{in: in{Taken, PendingRevoke}, on: on{Revoke}, when: talkerWithNext,
			do: do{removeRights, revokeAtOnce(NoPermission, Withdrawn), grantNext, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Revoke}, when: fromTalker,
			do: do{removeRights, revokeAtOnce(NoPermission, Withdrawn), allIdle}, to: Idle, clause: ours},
		{in: in{Taken, PendingRevoke, Initialising}, on: on{Revoke}, when: legQueued,
			do: do{removeRights, cancelRequest, tellPositions}, stays: true, clause: ours},
		{in: in{Idle, Taken, PendingRevoke, Initialising, Releasing}, on: on{Revoke}, do: do{removeRights}, stays: true, clause: ours},

		{in: in{Taken, PendingRevoke}, on: on{Close}, do: do{end(CallEnded), endCall}, to: Releasing, clause: "6.3.4.6"},
		{in: in{Initialising}, on: on{Close}, when: noSeats, do: do{reset}, to: StartStop, clause: "6.3.4.7"},
		{in: in{Idle, Initialising}, on: on{Close}, do: do{endCall}, to: Releasing, clause: "6.3.4.6"},
		{in: in{StartStop, Releasing}, on: on{Close}, stays: true, clause: ignored},
	}
}

// takeoverRows are for a new arbiter, and for two bursts that were granted at once. Carry reports a burst
// that is already on the air at a node, and Meet one that another site has granted. Regrouped follows the
// start or end of a patch, and Rejoined the return of a node.
func takeoverRows() []row {
	return []row{
		{in: in{Taken, PendingRevoke}, on: on{Carry}, when: sameBurst, stays: true, clause: ours},
		{in: in{Taken}, on: on{Carry}, when: resumes, do: do{end(Left), adopt, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Carry}, when: carriesNewBurst,
			do: do{end(Released), adopt, tellPositions}, to: Taken, clause: ours},
		{in: in{Idle, Taken, PendingRevoke, Initialising}, on: on{Carry}, when: invalidCarry, do: do{reject}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Carry}, when: notMoreUrgent, do: do{reject}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Carry},
			do: do{revokeAtOnce(BurstPreempted, Superseded), adopt, tellPositions}, to: Taken, clause: ours},
		{in: in{Idle, Initialising}, on: on{Carry}, do: do{adopt, tellPositions}, to: Taken, clause: ours},
		{in: in{Releasing}, on: on{Carry}, do: do{reject}, stays: true, clause: ours},

		{in: in{Taken, PendingRevoke}, on: on{Meet}, when: yieldsToEmergency,
			do: do{updateRank, revokeAtOnce(BurstPreempted, Preempted), grantNext, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Meet}, when: rankChanged, do: do{updateRank, allTaken}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Meet}, when: sameBurst, stays: true, clause: ours},
		{in: in{Idle, Taken, PendingRevoke, Initialising}, on: on{Meet}, when: invalidMeet,
			do: do{deny(InternalError)}, stays: true, clause: ours},
		{in: in{Idle, Taken}, on: on{Meet}, when: justEnded, do: do{deny(RetryAfter)}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Meet}, when: siteMovedOn, do: do{end(Released), grant, tellPositions}, to: Taken, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Meet}, when: outranked, do: do{deny(AnotherHasPermission)}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Meet}, do: do{revokeAtOnce(OtherSite, Outranked), grant, tellPositions}, to: Taken, clause: ours},
		{in: in{Initialising}, on: on{Meet}, when: notEmergency, do: do{deny(RetryAfter)}, stays: true, clause: ours},
		{in: in{Idle, Initialising}, on: on{Meet}, do: do{grant, tellPositions}, to: Taken, clause: ours},
		{in: in{Releasing}, on: on{Meet}, stays: true, clause: ours},

		{in: in{Taken}, on: on{Regrouped}, when: nextPreempts,
			do: do{allTaken, revokeWithGrace(BurstPreempted, Preempted), tellPositions}, to: PendingRevoke, clause: ours},
		{in: in{Taken, PendingRevoke}, on: on{Regrouped}, do: do{allTaken, tellPositions}, stays: true, clause: ours},
		{in: in{Idle}, on: on{Regrouped}, when: hasNext, do: do{grantNext, tellPositions}, to: Taken, clause: ours},
		{in: in{Idle}, on: on{Regrouped}, do: do{allIdle}, stays: true, clause: ours},
		{in: in{Initialising}, on: on{Regrouped}, do: do{tellPositions}, stays: true, clause: ours},
		{in: in{StartStop}, on: on{Regrouped}, stays: true, clause: ours},

		{in: in{Idle}, on: on{Rejoined}, when: stillSettling, do: do{stopT4, tellPositions}, to: Initialising, clause: ours},
		{in: in{Idle}, on: on{Rejoined}, do: do{await}, to: Initialising, clause: ours},
		{in: in{Initialising, Taken, PendingRevoke}, on: on{Rejoined}, do: do{await}, stays: true, clause: ours},
		{in: in{StartStop}, on: on{Rejoined}, do: do{await}, stays: true, clause: ours},
		{in: in{Releasing}, on: on{Rejoined}, stays: true, clause: ours},
	}
}

func timerRows() []row {
	return []row{
		{in: in{Taken}, on: on{EndOfMedia}, when: hasNext,
			do: do{revokeAtOnce(RevokeOther, Silent), grantNext, tellPositions}, to: Taken, clause: "6.3.4.4.3"},
		{in: in{Taken}, on: on{EndOfMedia}, do: do{revokeAtOnce(RevokeOther, Silent), allIdle}, to: Idle, clause: "6.3.4.4.3"},
		{in: in{PendingRevoke}, on: on{EndOfMedia, StopTalkingGrace}, when: hasNext,
			do: do{endRevoked, grantNext, tellPositions}, to: Taken, clause: "6.3.4.5.5-6"},
		{in: in{PendingRevoke}, on: on{EndOfMedia, StopTalkingGrace}, do: do{endRevoked, allIdle}, to: Idle, clause: "6.3.4.5.5-6"},
		{in: in{Taken}, on: on{TalkWarn}, do: do{warnTalker}, stays: true, clause: ours},
		{in: in{Taken}, on: on{StopTalking}, when: soleEmergency, do: do{restartT2}, stays: true, clause: ours},
		{in: in{Taken}, on: on{StopTalking}, do: do{revokeWithGrace(BurstTooLong, TooLong)}, to: PendingRevoke, clause: "6.3.4.4.4"},
		{in: in{Idle}, on: on{Inactive}, do: do{endCall}, to: Releasing, clause: "6.3.4.3.5"},
		{in: in{Initialising}, on: on{Settled}, when: noSeats, do: do{reset}, to: StartStop, clause: ours},
		{in: in{Initialising}, on: on{Settled}, when: hasNext, do: do{grantNext, tellPositions}, to: Taken, clause: "6.3.4.8"},
		{in: in{Initialising}, on: on{Settled}, do: do{allIdle}, to: Idle, clause: "6.3.4.8"},
		{in: in{StartStop, Taken, PendingRevoke}, on: on{Settled}, stays: true, clause: ours},
		{in: in{Taken, PendingRevoke, Initialising}, on: on{QueueExpired}, do: do{expire, tellPositions}, stays: true, clause: ours},
	}
}

// impossibleRows complete the table with what can't happen; a test proves that it doesn't.
func impossibleRows() []row {
	never := func(k Kind, states ...State) row {
		return row{in: states, on: on{k}, stays: true, clause: ignored, never: true}
	}
	return []row{
		{in: in{StartStop}, on: on{Leave, Request, BreakIn, EmergencyRaise, Release, Media, Revoke, QueuePosition, Carry, Meet}, stays: true, clause: startStopClause, never: true},
		never(EndOfMedia, StartStop, Idle, Releasing, Initialising),
		never(TalkWarn, StartStop, Idle, PendingRevoke, Releasing, Initialising),
		never(StopTalking, StartStop, Idle, PendingRevoke, Releasing, Initialising),
		never(StopTalkingGrace, StartStop, Idle, Taken, Releasing, Initialising),
		never(Inactive, StartStop, Taken, PendingRevoke, Releasing, Initialising),
		never(Settled, Idle, Releasing),
		never(QueueExpired, StartStop, Idle, Releasing),
		never(Regrouped, Releasing),
	}
}
