// Texts of the phone's calls, roll-calls and conferences.
export const zh = {
  duty_room: '呼叫值班室', call: '呼叫', incoming: '邀请您语音通话', calling: '等待对方接听…', answer: '接听', refuse: '拒绝',
  hang: '挂断', held: '对方请您稍等，请不要挂断', talking: (time: string) => `通话中 ${time}`, by_key: '按住下面的键讲话',
  mic_on: '话筒已开', mic_off: '话筒已关', small: '收起', ends_other: '接听后，当前的通话会结束', telephone: '急事请打电话：',
  unread: (n: number) => `${n} 条未读 ·`, alone: '对方的连接不通，听不到您',
  missed: '未接来电', unanswered: '未接通', answered: '已应答', lasted: (time: string) => `通话时长 ${time}`,
  roll_call: '正在点名，请应答', present: '到', report: '点名已应答。有情况请按住讲话',
  invited: '邀请您参加会商', join: '加入', later: '稍后', leave: '离开', in_conference: '会商中', hand: '举手', hand_up: '已举手',
  open_mic: '要发言请先打开话筒', silenced: '主持人已将您静音，要发言请举手', running: (name: string) => `${name} 正在会商，点此加入`,
  sites_away: (n: number) => `有 ${n} 个站点话音不通，互相听不到`,
  failed: (why: string) => `没有接通（${why}）`,
  why: {
    unreachable: '没有网络，没有接通', not_reachable: '对方不在线', no_answer: '对方没有接听', busy: '对方正忙', lost: '通话已中断',
    too_many_calls: '线路正忙', no_position: '本站点没有值班席位', call_unknown: '对方已挂断', call_state: '已在别处接听',
    no_live_way: '到对方站点的链路现在不能通话，请发语音或文字留言', site_takes_no_calls: '对方站点还不能接听站间呼叫',
    conference_over: '会商已结束', removed: '主持人已请您离开', conference_locked: '会商已锁定', not_a_member: '您已不在此会商',
  } as Record<string, string>,
}

export const en: typeof zh = {
  duty_room: 'Call duty room', call: 'Call', incoming: 'is calling you', calling: 'Waiting for an answer…',
  unread: (n) => `${n} unread ·`, alone: 'The other side is not connected, and cannot hear you',
  answer: 'Answer', refuse: 'Decline', hang: 'Hang up', held: 'You are on hold. Don’t hang up',
  talking: (time) => `Connected ${time}`, by_key: 'Hold the key below to talk', mic_on: 'Mic is on',
  mic_off: 'Mic is off', small: 'Minimise', ends_other: 'Accepting ends your present call',
  telephone: 'If it is urgent, telephone:', missed: 'Missed call', unanswered: 'No answer', answered: 'Answered',
  lasted: (time) => `Call, ${time}`, roll_call: 'Roll-call: please answer', present: 'Here',
  report: 'Roll-call answered. Hold the key to report', invited: 'You are invited to a conference', join: 'Join',
  later: 'Later', leave: 'Leave', in_conference: 'In conference', hand: 'Raise hand', hand_up: 'Hand is up',
  open_mic: 'Turn the microphone on to speak', silenced: 'The chair has muted you. Raise your hand to speak',
  sites_away: (n) => `Other sites that can't hear or be heard: ${n}`,
  running: (name) => `${name} is in conference. Tap to join`, failed: (why) => `Not connected (${why})`,
  why: {
    unreachable: 'No network: not connected', not_reachable: 'They are offline', no_answer: 'Nobody answered',
    busy: 'They are busy', lost: 'The call broke off', too_many_calls: 'All lines are busy',
    no_position: 'This site has no duty position', call_unknown: 'They have hung up', call_state: 'Answered elsewhere',
    no_live_way: 'No link carries speech to that site now. Leave a voice note or a text',
    site_takes_no_calls: 'That site takes no calls from other sites yet',
    conference_over: 'The conference has ended', removed: 'The chair has removed you',
    conference_locked: 'The conference is locked', not_a_member: 'You are no longer in this conference',
  },
}
