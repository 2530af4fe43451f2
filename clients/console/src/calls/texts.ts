// Texts of telephone calls and roll-calls.
export const zh = {
  nav: { calls: '电话' },
  calls: {
    title: '电话', dial: '拨号', call_name: '呼叫 {name}', dial_hint: '号码、姓名或外线',
    nobody: '没有找到此人，也不是电话号码，请核对', several: '有 {n} 人同名，请输入号码',
    no_outside: '您没有拨打外线的权限', trunk: '外线', trunk_auto: '自动选择外线', into: '接入',
    into_none: '不接入通话组', half: '半双工', none: '没有通话', live: '当前通话', log: '通话记录',
    log_none: '没有通话记录', missed_n: '未接来电 {n}', private: '单呼',
    lost: '通话中断：承载此通话的服务器已失效，请重新呼叫。', unverified: '身份未核实', answer: '接听', pickup: '代接',
    hold: '保持', resume: '恢复', transfer: '转接', admit: '接入通话组', dismiss: '移出通话组',
    dismiss_sure: '把{who}移出通话组？对方将听不到组内讲话。',
    hang_sure: '{who}的通话不在您的席位。确定挂断他人的通话？', refuse: '拒接', hang: '挂断', mute: '闭音',
    muted: '已闭音，对方听不到', open_mic: '话筒已开，对方能听到您', press: '按住讲话',
    transfer_title: '把 {who} 转接到', admit_title: '把 {who} 接入通话组',
    admit_warning: '来电身份未核实。接入后对方能听到组内全部讲话。', party: '对方', at: '席位 / 接听人',
    outcome: '结果', length: '时长', back: '回拨', again: '重拨', returned: '已回拨', incoming: '来电',
    by_system: '{phone}（系统为{who}自动呼叫）',
    waited: '等候 {t}', trunk_queue: '线路繁忙，正在等候接通',
    state: {
      ringing: '振铃', queued: '等待接听', dialling: '正在呼叫', answered: '通话中', held: '已保持',
      in_group: '已接入通话组', ended: '已结束',
    },
    result: { answered: '已接', missed: '未接', busy: '忙', refused: '拒接', failed: '失败' },
  },
  emergency_numbers: {
    n110: '报警电话', n119: '火警电话', n120: '急救电话', n122: '交通事故报警电话', other: '紧急电话',
    short_taken: '{number} 的短号 {digits} 是{what}，请拨全号 {instead}',
    full_taken: '{digits} 是{what}，呼叫 {number} 请拨短号 {instead}',
  },
  roll: {
    title: '点名', group: '选择通话组', lines: '同时呼叫', start: '开始点名', stop: '停止', running: '正在点名',
    none: '选择通话组后，系统逐一呼叫所选人员的调度台和电话；接听后进入该组报到，未接听的再呼一次。',
    sum: '已应答 {answered} / {all}',
    state: { waiting: '待呼叫', calling: '正在呼叫', answered: '已应答', silent: '未应答' },
    end: { done: '点名结束', stopped: '已停止', interrupted: '已中断' },
  },
}

export const en: typeof zh = {
  nav: { calls: 'Calls' },
  calls: {
    title: 'Calls', dial: 'Dial', call_name: 'Call {name}', dial_hint: 'Number, name or outside line',
    nobody: 'Nobody has this name, and it is no telephone number', several: '{n} have this name: type the number',
    no_outside: 'You may not call outside numbers', trunk: 'Trunk', trunk_auto: 'Any trunk', into: 'Into',
    into_none: 'Into no group', half: 'Half-duplex', none: 'No calls', live: 'Live calls', log: 'Call log',
    log_none: 'No calls recorded', missed_n: '{n} missed', private: 'Private call',
    lost: 'The call was cut off: its server is gone. Call again.', unverified: 'not verified', answer: 'Answer',
    pickup: 'Pick up', hold: 'Hold', resume: 'Resume', transfer: 'Transfer', admit: 'Into a group',
    dismiss: 'Out of the group', dismiss_sure: 'Take {who} out of the group? They will hear no more of it.',
    hang_sure: 'The call of {who} is not at your desk. End somebody else’s call?', refuse: 'Refuse', hang: 'Hang up',
    mute: 'Mute', muted: 'Muted: they do not hear you', open_mic: 'Microphone open: they hear you',
    press: 'Hold to talk', transfer_title: 'Transfer {who} to', admit_title: 'Let {who} into a group',
    admit_warning: 'The caller is not verified, and will hear everything said in the group.', party: 'Party',
    at: 'Position / by', outcome: 'Result', length: 'Length', back: 'Call back', again: 'Call again',
    by_system: '{phone} (rung by the system for {who})',
    returned: 'called back', incoming: 'Incoming', waited: 'waited {t}', trunk_queue: 'Waiting for a free line',
    state: {
      ringing: 'Ringing', queued: 'Waiting', dialling: 'Dialling', answered: 'Talking', held: 'On hold',
      in_group: 'In group', ended: 'Ended',
    },
    result: { answered: 'answered', missed: 'missed', busy: 'busy', refused: 'refused', failed: 'failed' },
  },
  emergency_numbers: {
    n110: 'police', n119: 'fire service', n120: 'ambulance', n122: 'traffic accidents', other: 'emergency',
    short_taken: '{digits}, the short number of {number}, is {what}: dial {instead}',
    full_taken: '{digits} is {what}: dial {instead} for {number}',
  },
  roll: {
    title: 'Roll-call', group: 'Choose a talk group', lines: 'Lines', start: 'Call the roll', stop: 'Stop',
    running: 'under way',
    none: 'The telephones of a group are called one after the other; '
      + 'who answers reports in the group, who does not is called once more.',
    sum: '{answered} of {all} answered',
    state: { waiting: 'to be called', calling: 'being called', answered: 'answered', silent: 'no answer' },
    end: { done: 'finished', stopped: 'stopped', interrupted: 'interrupted' },
  },
}
