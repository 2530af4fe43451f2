// Texts that keep an exercise (演练) and the real thing apart.
export const zh = {
  banner: '演练 · {name} · 演练', mark: '演练 {name}', label: '演练名称', hint: '例如：2026 年度防汛演练', start: '开始演练', stop: '结束演练',
  tag: '演练', real: '非演练', real_now: '非演练：{what}', real_more: '{what} 等 {n} 项', real_alert: '{who} 的紧急告警',
  end_ask: '结束演练？演练中的预案、预警、命令和导调告警随之结束，各网关恢复正常。', end_keeps: '人员发出的告警可能是真的，不会自动解除，请逐条核实。',
  in_force: '当前有真实预警生效：{what}。演练期间，未参加演练的网关不转发本站的话音和消息。请确认仍要演练。', start_anyway: '仍要开始演练',
  order_marked: '演练进行中：这道命令会标为“演练”，也不经未参加演练的网关发出。如是真实险情，请先结束演练。',
  declare: '是真实险情', declare_ask: '{who} 的告警是真实险情？它将去掉“演练”标记并重新鸣响。',
  declare_elsewhere: '可能是真实险情，请电话联系其所在站点核实',
  by_hand: { warning: '人工发布的预警', call_list: '人工发起的叫应', order: '人工下达的命令', roll_call: '点名', incident: '警情', alert: '人员发出的告警' },
  refusals: { alert_scripted: '这是演练脚本中的导调事件，不是真实险情', alert_over: '这条告警已经解除', alert_elsewhere: '请由告警所在的站点核实' },
}

export const en = {
  banner: 'EXERCISE · {name} · EXERCISE', mark: 'Exercise {name}', label: 'Name of the exercise', hint: 'e.g. Flood exercise 2026',
  start: 'Begin exercise', stop: 'End exercise',
  tag: 'Exercise', real: 'NOT AN EXERCISE', real_now: 'NOT AN EXERCISE: {what}', real_more: '{what} ({n} in all)',
  real_alert: 'Emergency of {who}',
  end_ask: 'End the exercise? Its plans, warnings, orders and scripted alerts end too, and all gateways work as usual again. ',
  end_keeps: 'Alerts that people have raised may be real. They stay open: check each one.',
  in_force: 'A real warning is in force: {what}. During an exercise, '
    + 'gateways that take no part carry none of this site’s speech and messages.',
  start_anyway: 'Begin the exercise anyway',
  order_marked: 'An exercise goes on: this order is marked as part of it, and leaves only by gateways that take part. '
    + 'If the danger is real, end the exercise first.',
  declare: 'It is real', declare_ask: 'Is the alert of {who} real? It loses the exercise’s mark and sounds again.',
  declare_elsewhere: 'It may be real: call its site to check',
  by_hand: {
    warning: 'warning, by hand', call_list: 'call list, by hand', order: 'order, by hand', roll_call: 'roll-call',
    incident: 'incident', alert: 'a person’s alert',
  },
  refusals: {
    alert_scripted: 'This is an event of the exercise’s scenario, not a real one', alert_over: 'The alert has ended',
    alert_elsewhere: 'The site where it was raised has to check it',
  },
}
