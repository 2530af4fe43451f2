export const zh = {
  nav: { reachability: '汛前检查' },
  reachability: {
    title: '人员联络',
    counts: '共 {total} 人：联系不上 {unreachable} 人，经测试证实畅通 {proved} 人', find: '姓名、单位或职务，回车查找',
    cut: '只列出前 2000 人，请按单位查找其余的人。', more: '显示更多', stop: '中止测试（还有 {n} 人）',
    who: '人员', ways: '现在可用的方式', call: '试呼', text: '测试短信', all_call: '试呼这 {n} 人', all_text: '给这 {n} 人发测试短信',
    ask_call: '现在逐个试呼 {n} 人？每人约需半分钟到一分钟。', ask_text: '现在给 {n} 人发测试短信？',
    filter: { all: '全部', unreachable: '联系不上', duty: '责任人和值班人员', unproved: '未证实' },
    obstacle: {
      no_address: '没有登记电话：请在通讯录补上手机', no_gateway: '没有能到达其号码的短信通道或外线：请通知运维',
      offline: '页面或分机不在线，又没有手机：请补上手机', no_lines: '自动呼叫已关闭，又收不到短信：请通知运维',
      gateway_down: '能到达其号码的短信通道或外线现在不通：请通知运维',
      tests_failed: '每种方式都没有测通：请核对号码后再试',
    },
    step: {
      waiting: '排队中', running: '进行中', arrived: '✔ 已送达', confirmed: '✔ 已按键确认', sent: '已发出，没有送达回执',
      answered: '接听但未按键', no_answer: '无人接听', busy: '占线', failed: '失败', postponed: '通道不通或正忙',
      dropped: '未测成', taken_over: '已转人工',
    },
    why: {
      warning_first: '预警或叫应正在发送', exercise: '演练已开始', node_failed: '服务器中断', too_late: '排队超过 4 小时',
      by_hand: '已手动中止', cut_short: '中途中止', unconfirmed: '此号码还有预警或叫应未确认', no_way: '没有可用的号码或通道',
      lines_busy: '外线正忙',
    },
  },
  action: { reach_test: '试呼或发测试短信', reach_stop: '中止联络测试' },
  reason: { bad_reach_test: '排队测试的最多 2000 人', reach_exercise: '演练期间不能测试' },
}

export const en: typeof zh = {
  nav: { reachability: 'Checkup' },
  reachability: {
    title: 'People',
    counts: 'People: {total} · unreachable: {unreachable} · verified by a test: {proved}',
    find: 'Name, organisation or duty, then Enter',
    cut: 'Only the first 2000 are listed. Search by organisation for the rest.', more: 'Show more',
    stop: 'Stop the tests ({n} left)', who: 'Person', ways: 'Reachable by', call: 'Test call', text: 'Test text',
    all_call: 'Call all ({n})', all_text: 'Text all ({n})',
    ask_call: 'Call {n} person now? Each call takes up to a minute. | Call {n} people now? Each call takes up to a minute.',
    ask_text: 'Send {n} test text now? | Send {n} test texts now?',
    filter: { all: 'All', unreachable: 'Unreachable', duty: 'With a duty or shift', unproved: 'Untested' },
    obstacle: {
      no_address: 'No telephone is known: add a mobile',
      no_gateway: 'No text gateway or trunk reaches the number: tell the operator',
      offline: 'The page or extension is offline: add a mobile',
      no_lines: 'Automatic calls are off, and no text arrives: tell the operator',
      gateway_down: 'The text gateways and trunks that reach the number are down: tell the operator',
      tests_failed: 'Each way has failed its test: check the number',
    },
    step: {
      waiting: 'waiting', running: 'under way', arrived: '✔ delivered', confirmed: '✔ key pressed',
      sent: 'sent, without a delivery report', answered: 'answered, but no key', no_answer: 'no answer', busy: 'busy',
      failed: 'failed', postponed: 'gateway down or busy', dropped: 'not tested', taken_over: 'taken over',
    },
    why: {
      warning_first: '(a warning or call list is being sent)', exercise: '(an exercise began)',
      node_failed: '(the server failed)', too_late: '(it waited for 4 hours)', by_hand: '(stopped by hand)',
      cut_short: '(stopped half-way)', unconfirmed: '(this number has yet to confirm a notice)',
      no_way: '(no number or gateway)', lines_busy: '(all lines were busy)',
    },
  },
  action: { reach_test: 'Tested people by call or text', reach_stop: 'Stopped the tests of people' },
  reason: { bad_reach_test: 'At most 2000 people may wait for a test', reach_exercise: 'No tests during an exercise' },
}
