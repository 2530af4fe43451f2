// Texts of the queue of what needs a human, and of the alerts that the system raises for it.
export const zh = {
  queue: {
    title: '待处置', count: '{n} 件', lives: '，{n} 件危急无人接手', rest: '另有 {n} 件', unfold: '展开', fold: '收起', more: '更多',
    take: '接手', confirm: '确认', close: '结束', open: '查看',
    left: '还剩 {time}', late: '超时 {time}', exercise: '演练',
    kind: {
      sos: '求救', plea: '疑似求救', casualties: '伤亡报告', zone: '危险区告警', support: '需要支援', text: '未读消息',
      missed_call: '未接来电', overdue: '逾时未确认', dark_site: '站点通信中断', report: '报告', deadline: '待上报', other: '待办事项',
      order: '撤离令', standing: '撤离令', held_warning: '预警尚未发出', signoff: '待签发', unconfirmed: '待确认',
      call_off: '解除令未送达', said: '后续消息',
    },
    stranger: '陌生号码',
    carrier: { plea: '疑似求救（超时告警）', casualties: '伤亡报告（超时告警）', text: '消息或来电（超时告警）' },
    handled_below: '{by} 处置中',
    taken: '{by} 已接手', texts: '未读消息 {n} 条', missed: '未接来电 {n} 个', call_back: '回拨{who}', call_log: '查看通话记录',
    reported: '{who}报来', report: '上报',
    unread: '待处置事项读取失败，可能不全', unsent: '{n} 项操作还没有记下', retry: '重试', discard: '放弃',
  },
}

export const en: typeof zh = {
  queue: {
    title: 'Queue', count: '1 matter | {n} matters', lives: ', 1 emergency not taken | , {n} emergencies not taken',
    rest: '{n} more', unfold: 'Show', fold: 'Hide', more: 'More',
    take: 'Take', confirm: 'Confirm', close: 'Close', open: 'Open',
    left: '{time} left', late: '{time} late', exercise: 'Exercise',
    kind: {
      sos: 'SOS', plea: 'Possible SOS', casualties: 'Casualties', zone: 'Danger zone', support: 'Needs support',
      text: 'Unread text', missed_call: 'Missed call', overdue: 'Not confirmed', dark_site: 'Site cut off',
      report: 'Report', deadline: 'Report due', other: 'To do',
      order: 'Evacuation', standing: 'Evacuation', held_warning: 'Not sent yet', signoff: 'Awaits sign-off', unconfirmed: 'Unconfirmed',
      call_off: 'Call-off not delivered', said: 'Further words',
    },
    stranger: 'Unknown number',
    carrier: { plea: 'Call for help (escalated)', casualties: 'Casualties (escalated)', text: 'Texts or calls (escalated)' },
    handled_below: 'Handled by {by}',
    taken: 'Taken by {by}', texts: '1 unread text | {n} unread texts', missed: '1 missed call | {n} missed calls',
    call_back: 'Call {who}', call_log: 'Open call log', reported: 'Reported by {who}', report: 'Report',
    unread: 'Queue not loaded: it may be incomplete', unsent: '1 action not recorded | {n} actions not recorded',
    retry: 'Retry', discard: 'Discard',
  },
}
