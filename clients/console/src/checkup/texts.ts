export const zh = {
  checkup: {
    devices: '链路和设备', begin: '开始检查', stop: '中止检查', none: '还没有做过汛前检查',
    hint: '将试呼值班电话和测试手机（请接听并按 1）、发测试短信、在电台通话组试呼（请用电台回答）。遇求救或预警自动中止。',
    sheets: '历次记录', title: '{site} 汛前检查记录（第 {n} 次）', about: '检查时间：{from} 至 {to}，发起：{by}',
    system: '定时检查', operator: '服务器命令行', running: '正在检查，还有 {n} 项', stopped: '检查已中止。',
    counts: '合格 {passed} 项，不合格 {failed} 项，未证实 {unproved} 项',
    result: { passed: '合格', failed: '不合格', unproved: '未证实', pending: '检查中' },
    col: { result: '结论', what: '检查项目', node: '节点', found: '检查情况', next: '处理办法' },
    confirm: '人工核实', note: '对方是谁，如何确认的', save: '记为合格',
    scope: '只有对方确认的项目才算合格。应急广播、预警接口和摄像机不在本表之内。',
    signs: { checker: '检查人：', head: '负责人：', date: '日期：' },
    link_error: '{bearer}最近一次出错（{node}，{at}）：',
  },
  action: { checkup_begin: '开始汛前检查', checkup_stop: '中止汛前检查', checkup_confirm: '人工核实检查项目' },
  reason: {
    checkup_running: '已有检查正在进行', checkup_over: '这次检查已经结束', checkup_unknown: '没有这份检查记录',
    checkup_not_unproved: '只能核实最近一次检查中未证实的项目', checkup_note: '请写明向谁核实，不超过 60 字',
    checkup_alert: '有求救尚未解除，不能检查', checkup_plan: '预案响应尚未结束，不能检查',
    checkup_exercise: '演练期间不能检查', checkup_order: '有指令或点名尚未结束，不能检查',
    checkup_warning: '正在叫应，或一小时内发过预警，请稍后检查', checkup_call: '有人正在拨打紧急号码，请稍后检查',
    checkup_rehearsal: '恢复验证副本没有链路和网关，不能检查',
  },
}

export const en: typeof zh = {
  checkup: {
    devices: 'Links and devices', begin: 'Start', stop: 'Stop', none: 'No checkup has run yet',
    hint: 'It calls the duty telephones and the test mobile (press 1), sends texts, and asks the radios for an answer. '
      + 'A call for help or a warning stops it.',
    sheets: 'Results', title: '{site}: checkup {n}', about: 'From {from} to {to}, begun by {by}',
    system: 'the schedule', operator: 'the command line', running: 'Under way, {n} to go', stopped: 'It was stopped.',
    counts: '{passed} passed, {failed} failed, {unproved} not proved',
    result: { passed: 'passed', failed: 'failed', unproved: 'not proved', pending: 'under way' },
    col: { result: 'Result', what: 'Item', node: 'Node', found: 'Finding', next: 'Next step' },
    confirm: 'Confirm', note: 'Who confirmed it, and how', save: 'Mark as passed',
    scope: "A line passes only if the other end has said so. Broadcast, warning feeds and cameras aren't tested.",
    signs: { checker: 'Checked by:', head: 'Approved by:', date: 'Date:' },
    link_error: 'Last error of {bearer} ({node}, {at}):',
  },
  action: { checkup_begin: 'begin a checkup', checkup_stop: 'stop a checkup', checkup_confirm: 'confirm a probe' },
  reason: {
    checkup_running: 'A checkup is under way', checkup_over: 'This checkup is over', checkup_unknown: 'No such checkup',
    checkup_not_unproved: 'Only an unproved line of the last checkup can be confirmed',
    checkup_note: 'Write who confirmed it, in up to 60 characters',
    checkup_alert: 'A call for help is open', checkup_plan: 'A response plan is in force',
    checkup_exercise: 'An exercise is under way', checkup_order: 'An order or a roll-call is open',
    checkup_warning: 'People are being warned, or were within the last hour',
    checkup_call: 'Somebody is calling an emergency number',
    checkup_rehearsal: 'A rehearsal copy has no links and gateways',
  },
}
